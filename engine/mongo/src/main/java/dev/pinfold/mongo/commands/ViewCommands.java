package dev.pinfold.mongo.commands;

import dev.pinfold.mongo.language.Context;
import dev.pinfold.mongo.language.Pipeline;
import dev.pinfold.mongo.store.Namespace;
import dev.pinfold.mongo.store.View;
import dev.pinfold.mongo.values.Code;
import dev.pinfold.mongo.values.Collation;
import dev.pinfold.mongo.values.Fields;
import dev.pinfold.mongo.values.Values;
import java.util.Set;
import java.util.stream.Stream;
import org.bson.BsonDocument;

/// `create` and `collMod` for views.
final class ViewCommands {
  private ViewCommands() {}

  /// Returns whether a command has the fields that define a view.
  static boolean defines(Fields command) {
    return command.has("viewOn") || command.has("pipeline");
  }

  static void create(Request request) {
    Fields command = request.command;
    Code.INVALID_OPTIONS.unless(command.has("viewOn"), "pipeline requires viewOn");
    View view =
        new View(
            Values.document(
                "viewOn", command.text("viewOn"),
                "pipeline", command.array("pipeline"),
                "collation",
                    command.has("collation")
                        ? Collation.ofCollection(command.document("collation"))
                        : null));
    request
        .catalog()
        .defineView(
            request.namespace(),
            old -> {
              Code.NAMESPACE_EXISTS.unless(
                  old == null
                      || (old.source().equals(view.source())
                          && Collation.SIMPLE.compare(
                                  Values.of(old.pipeline()), Values.of(view.pipeline()))
                              == 0
                          && old.collation().equals(view.collation())),
                  "the view already exists, with another definition");
              return checked(request, view);
            });
  }

  static void modify(Request request) {
    Code.INVALID_OPTIONS.unless(
        !request.catalog().has(request.namespace()), "viewOn and pipeline apply only to views");
    request
        .catalog()
        .defineView(
            request.namespace(),
            old -> {
              if (old == null) {
                throw Code.NAMESPACE_NOT_FOUND.of("ns does not exist: " + request.namespace());
              }
              BsonDocument options = Values.copy(old.options());
              Stream.of("viewOn", "pipeline")
                  .filter(request.command::has)
                  .forEach(name -> options.put(name, request.command.value(name)));
              return checked(request, new View(options));
            });
  }

  private static View checked(Request request, View view) {
    for (String option : (CollectionCommands.CHANGEABLE + " index idIndex").split(" ", -1)) {
      Code.INVALID_OPTIONS.unless(!request.command.has(option), "a view cannot have " + option);
    }
    Namespace _ = Namespace.checked(request.database, view.source());
    Code.OPTION_NOT_SUPPORTED_ON_VIEW.unless(
        view.pipeline().stream()
            .map(Values::onlyName)
            .noneMatch(Set.of("$out", "$merge", "$changeStream")::contains),
        "a view cannot use $out, $merge or $changeStream");
    Context context =
        Context.of(
            view.collation(), new BsonDocument(), request.server.clock.instant(), request.memory);
    Pipeline.Stage _ = new Pipeline(context, request).compile(view.pipeline());
    new ViewReader(request).checkDefinition(request.namespace().collection(), view);
    return view;
  }
}
