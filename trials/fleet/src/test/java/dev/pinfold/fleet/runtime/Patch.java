package dev.pinfold.fleet.runtime;

import java.lang.classfile.ClassModel;
import java.lang.classfile.CodeBuilder;
import java.lang.classfile.CodeElement;
import java.lang.classfile.MethodModel;
import java.lang.classfile.TypeKind;
import java.lang.classfile.instruction.InvokeInstruction;
import java.lang.constant.ClassDesc;
import java.lang.constant.ConstantDesc;
import java.lang.constant.MethodTypeDesc;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;

/// A new body for the methods named `method` in the class `type`, whose name is relative to
/// `dev.pinfold`.
public record Patch(String type, String method, BiConsumer<CodeBuilder, MethodModel> body) {

  /// Makes a method do nothing, and return null if it has a result.
  public static Patch skip(String type, String method) {
    return new Patch(
        type,
        method,
        (code, original) -> {
          if (resultOf(original) == TypeKind.VOID) {
            code.return_();
          } else {
            code.aconst_null().areturn();
          }
        });
  }

  /// Makes a method return a constant.
  public static Patch returning(String type, String method, boolean value) {
    return new Patch(type, method, (code, _) -> code.loadConstant(value ? 1 : 0).ireturn());
  }

  /// Replaces the result of a method's first call of `callee` with a constant. A boolean is 0 or 1.
  public static Patch assuming(String type, String method, String callee, ConstantDesc result) {
    return new Patch(
        type,
        method,
        (code, original) -> {
          boolean found = false;
          boolean delegates = false;
          for (CodeElement element : original.code().orElseThrow()) {
            code.with(element);
            delegates |=
                element instanceof InvokeInstruction overload
                    && overload.name().equalsString(method);
            if (!found
                && element instanceof InvokeInstruction call
                && call.name().equalsString(callee)) {
              found = true;
              (result instanceof Long ? code.pop2() : code.pop()).loadConstant(result);
            }
          }
          if (!found && !delegates) {
            throw new IllegalArgumentException(type + "." + method + " does not call " + callee);
          }
        });
  }

  /// Makes a method call the static method of the same name in `target`, with the named fields of
  /// its object and then its own arguments.
  public static Patch delegate(String type, String method, Class<?> target, String... fields) {
    return new Patch(
        type,
        method,
        (code, original) -> {
          ClassModel owner = original.parent().orElseThrow();
          MethodTypeDesc own = original.methodTypeSymbol();
          List<ClassDesc> parameters = new ArrayList<>();
          for (String name : fields) {
            ClassDesc field =
                owner.fields().stream()
                    .filter(one -> one.fieldName().equalsString(name))
                    .findAny()
                    .orElseThrow()
                    .fieldTypeSymbol();
            code.aload(0).getfield(owner.thisClass().asSymbol(), name, field);
            parameters.add(field);
          }
          for (int i = 0; i < own.parameterCount(); i++) {
            code.loadLocal(TypeKind.from(own.parameterType(i)), code.parameterSlot(i));
            parameters.add(own.parameterType(i));
          }
          code.invokestatic(
                  ClassDesc.of(target.getName()),
                  method,
                  MethodTypeDesc.of(own.returnType(), parameters))
              .return_(resultOf(original));
        });
  }

  private static TypeKind resultOf(MethodModel method) {
    return TypeKind.from(method.methodTypeSymbol().returnType());
  }
}
