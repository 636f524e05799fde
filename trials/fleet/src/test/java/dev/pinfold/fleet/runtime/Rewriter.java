package dev.pinfold.fleet.runtime;

import java.lang.classfile.CodeBuilder;
import java.lang.classfile.CodeElement;
import java.lang.classfile.CodeTransform;
import java.lang.classfile.Label;
import java.lang.classfile.MethodModel;
import java.lang.classfile.Opcode;
import java.lang.classfile.instruction.InvokeDynamicInstruction;
import java.lang.classfile.instruction.InvokeInstruction;
import java.lang.classfile.instruction.MonitorInstruction;
import java.lang.classfile.instruction.ReturnInstruction;
import java.lang.constant.ClassDesc;
import java.lang.constant.ConstantDesc;
import java.lang.constant.ConstantDescs;
import java.lang.constant.DirectMethodHandleDesc;
import java.lang.constant.DynamicCallSiteDesc;
import java.lang.constant.MethodHandleDesc;
import java.lang.constant.MethodTypeDesc;
import java.lang.invoke.MethodHandleInfo;
import java.lang.invoke.MethodType;
import java.lang.reflect.AccessFlag;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Rewrites one method so that its time, threads, monitors and randomness come from [Hooks].
final class Rewriter implements CodeTransform {
  private static final ClassDesc HOOKS = ClassDesc.of(Hooks.class.getName());
  private static final MethodTypeDesc MONITOR =
      MethodTypeDesc.of(ConstantDescs.CD_void, ConstantDescs.CD_Object);
  private static final Map<String, List<DirectMethodHandleDesc>> REPLACEMENTS = replacements();

  /// JDK methods that would escape the simulation. Calling one that has no hook fails the run.
  private static final Pattern ESCAPES =
      Pattern.compile(
          String.join(
              "|",
              "System\\.currentTimeMillis",
              "\\w+\\.now\\(\\)",
              "Clock\\.system",
              "Math\\.random",
              "ThreadLocalRandom",
              "SecureRandom\\.next",
              "\\w*(?<!Secure)Random\\.<init>\\(\\)",
              "Thread\\.(<init>|sleep|startVirtualThread|join\\([^)])",
              "Thread\\$Builder.*\\.factory",
              "Object\\.wait",
              "Executors",
              "CompletableFuture\\.\\w+Async",
              "(?!TimeUnit).*TimeUnit;.*\\)",
              "LockSupport\\.park[NU]",
              "Socket(Channel)?\\.",
              "InetAddress\\.get(All)?ByName",
              "ProcessBuilder"));

  private final MethodModel method;
  private final boolean isSynchronized;
  private final boolean isInitializer;
  private Label start;

  Rewriter(MethodModel method) {
    this.method = method;
    this.isInitializer = method.methodName().equalsString(ConstantDescs.CLASS_INIT_NAME);
    this.isSynchronized = method.flags().has(AccessFlag.SYNCHRONIZED);
  }

  private static Map<String, List<DirectMethodHandleDesc>> replacements() {
    Map<String, List<DirectMethodHandleDesc>> table = new HashMap<>();
    for (Method hook : Hooks.class.getMethods()) {
      Hooks.Replaces replaces = hook.getAnnotation(Hooks.Replaces.class);
      if (replaces != null) {
        String type =
            MethodType.methodType(hook.getReturnType(), hook.getParameterTypes())
                .descriptorString();
        for (String name : replaces.value()) {
          table
              .computeIfAbsent(name, _ -> new ArrayList<>())
              .add(
                  MethodHandleDesc.of(
                      DirectMethodHandleDesc.Kind.STATIC, HOOKS, hook.getName(), type));
        }
      }
    }
    return table;
  }

  private static @Nullable DirectMethodHandleDesc hook(
      String name, MethodTypeDesc type, boolean isStatic) {
    for (DirectMethodHandleDesc hook : REPLACEMENTS.getOrDefault(name, List.of())) {
      if ((isStatic ? hook.invocationType() : hook.invocationType().dropParameterTypes(0, 1))
          .equals(type)) {
        return hook;
      }
    }
    return null;
  }

  @Override
  public void atStart(CodeBuilder code) {
    if (isInitializer) {
      code.invokestatic(HOOKS, "beginInitializer", ConstantDescs.MTD_void);
    }
    if (isSynchronized) {
      monitor(code, "monitorEnter");
      start = code.newBoundLabel();
    }
  }

  @Override
  public void atEnd(CodeBuilder code) {
    if (isSynchronized) {
      Label handler = code.newBoundLabel();
      monitor(code, "monitorExit");
      code.athrow().exceptionCatchAll(start, handler, handler);
    }
  }

  private void monitor(CodeBuilder code, String hook) {
    if (method.flags().has(AccessFlag.STATIC)) {
      code.ldc(method.parent().orElseThrow().thisClass());
    } else {
      code.aload(0);
    }
    code.invokestatic(HOOKS, hook, MONITOR);
  }

  @Override
  public void accept(CodeBuilder code, CodeElement element) {
    switch (element) {
      case MonitorInstruction monitor ->
          code.invokestatic(
              HOOKS,
              monitor.opcode() == Opcode.MONITORENTER ? "monitorEnter" : "monitorExit",
              MONITOR);
      case ReturnInstruction _ when isSynchronized -> {
        monitor(code, "monitorExit");
        code.with(element);
      }
      case ReturnInstruction _ when isInitializer ->
          code.invokestatic(HOOKS, "endInitializer", ConstantDescs.MTD_void).with(element);
      case InvokeInstruction call -> redirect(code, call);
      case InvokeDynamicInstruction site ->
          code.invokedynamic(
              DynamicCallSiteDesc.of(
                  site.bootstrapMethod(),
                  site.name().stringValue(),
                  site.typeSymbol(),
                  site.bootstrapArgs().stream()
                      .map(Rewriter::redirectReference)
                      .toArray(ConstantDesc[]::new)));
      default -> code.with(element);
    }
  }

  private static ConstantDesc redirectReference(ConstantDesc argument) {
    if (argument instanceof DirectMethodHandleDesc target
        && target.lookupDescriptor().startsWith("(")) {
      ConstantDesc hook =
          hook(
              target.owner().displayName() + "." + target.methodName(),
              MethodTypeDesc.ofDescriptor(target.lookupDescriptor()),
              target.refKind() == MethodHandleInfo.REF_invokeStatic);
      return hook == null ? argument : hook;
    }
    return argument;
  }

  private static void redirect(CodeBuilder code, InvokeInstruction call) {
    // A call through an interface names that interface, even for the final methods of Object.
    String owner =
        call.name().stringValue().matches("wait|notify(All)?")
            ? "Object"
            : call.owner().asSymbol().displayName();
    String name = owner + "." + call.name().stringValue();
    MethodTypeDesc type = call.typeSymbol();
    DirectMethodHandleDesc hook = hook(name, type, call.opcode() == Opcode.INVOKESTATIC);
    if (hook != null) {
      code.invokestatic(HOOKS, hook.methodName(), hook.invocationType());
    } else if ((name.equals("Set.of") || name.equals("Map.of")) && type.parameterCount() > 1) {
      // Moves the arguments from the stack into an array.
      code.loadConstant(type.parameterCount()).anewarray(ConstantDescs.CD_Object);
      for (int i = type.parameterCount() - 1; i >= 0; i--) {
        code.dup_x1().swap().loadConstant(i).swap().aastore();
      }
      code.invokestatic(
          HOOKS,
          "new" + owner,
          MethodTypeDesc.of(type.returnType(), ConstantDescs.CD_Object.arrayType()));
    } else {
      if (call.owner().asInternalName().startsWith("java/")
          && ESCAPES.matcher(name + type.descriptorString()).lookingAt()) {
        code.ldc(name)
            .invokestatic(
                HOOKS,
                "unsupported",
                MethodTypeDesc.of(ConstantDescs.CD_void, ConstantDescs.CD_String));
      }
      code.with(call);
    }
  }
}
