package dev.pinfold.documents.query;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.pinfold.base.ProblemException;
import dev.pinfold.documents.schema.Schema;
import dev.pinfold.documents.value.JsonEncoder;
import dev.pinfold.documents.value.NodeNames;
import dev.pinfold.documents.value.TypeCounts;
import dev.pinfold.documents.value.ValueLimits;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// What filters mean, one rule a line, and what is refused. `'` stands for `"`.
class FilterTest {

  private final Schema schema = new Schema("test", 1000, 1024);

  private boolean matches(String filter, String id, String json) {
    byte[] text = json.replace('\'', '"').getBytes(StandardCharsets.UTF_8);
    byte[] packed =
        new JsonEncoder(ValueLimits.DEFAULT)
            .encode(text, 0, text.length, NodeNames.ROOT, schema, new TypeCounts());
    return Matcher.matches(FilterParser.parse(filter.replace('\'', '"')), id, packed, schema);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      value = {
        // Positions
        "{'tags.0':'red'}                        | {'tags':['red','blue']}       | true",
        "{'tags.0':'red'}                        | {'tags':['blue','red']}       | false",
        "{'tags.1':{'$exists':true}}             | {'tags':['red']}              | false",
        "{'tags.00':'red'}                       | {'tags':['red']}              | false",
        "{'responses.200':'ok'}                  | {'responses':{'200':'ok'}}    | true",
        "{'rows.1.x':5}                          | {'rows':[{'x':4},{'x':5}]}    | true",
        "{'rows.0.x':5}                          | {'rows':[{'x':4},{'x':5}]}    | false",
        "{'rows.0':1}                            | {'rows':[[1,2]]}              | false",
        "{'rows.0.1':2}                          | {'rows':[[1,2]]}              | true",
        // Null and what is missing
        "{'items.price':null}                    | {'items':[{'price':3},{}]}    | true",
        "{'items.price':null}                    | {'items':[]}                  | false",
        "{'items.price':null}                    | {'items':[1,2]}               | false",
        "{'items.price':{'$ne':null}}            | {'items':[{'price':3},{}]}    | false",
        "{'a':{'$gte':null}}                     | {}                            | true",
        "{'a':{'$gt':null}}                      | {'a':1}                       | false",
        "{'a.b':null}                            | {'a':4}                       | true",
        "{'a':{'$in':[1,null]}}                  | {}                            | true",
        "{'a':null}                              | {'a':[]}                      | false",
        // $all and $elemMatch
        "{'s':{'$all':[{'$elemMatch':{'n':1}},{'$elemMatch':{'n':2}}]}}|{'s':[{'n':1},{'n':2}]}|true",
        "{'s':{'$all':[{'$elemMatch':{'n':1}},{'$elemMatch':{'n':3}}]}}|{'s':[{'n':1},{'n':2}]}|false",
        "{'s':{'$all':[1,2]}}                    | {'s':[2,1,3]}                 | true",
        "{'s':{'$all':[]}}                       | {'s':[]}                      | false",
        "{'t':{'$elemMatch':{'n':8,'$or':[{'a':{'$exists':false}},{'a':1}]}}}|{'t':[{'n':8}]}|true",
        "{'t':{'$elemMatch':{'$nor':[{'n':8}]}}} | {'t':[{'n':8}]}               | false",
        "{'t':{'$elemMatch':{'$gt':80}}}         | {'t':[[90]]}                  | false",
        "{'t':{'$elemMatch':{'n':{'$ne':8}}}}    | {'t':[7]}                     | false",
        "{'t':{'$elemMatch':{}}}                 | {'t':[7,{}]}                  | true",
        // Patterns
        "{'n':{'$regex':'^An','$options':''}}    | {'n':'Anna'}                  | true",
        "{'n':{'$regex':'^an','$options':'i'}}   | {'n':'Anna'}                  | true",
        "{'n':{'$regex':'a$'}}                   | {'n':'Anna\\n'}               | true",
        "{'n':{'$regex':'^b$','$options':'m'}}   | {'n':'a\\nb\\nc'}             | true",
        "{'n':{'$regex':'a.c','$options':'s'}}   | {'n':'a\\nc'}                 | true",
        "{'n':{'$regex':'a b # x','$options':'x'}}| {'n':'ab'}                   | true",
        "{'n':{'$regex':'n'}}                    | {'n':['x','nn']}              | true",
        "{'n':{'$regex':'7'}}                    | {'n':7}                       | false",
        "{'n':{'$not':{'$regex':'^A'}}}          | {}                            | true",
        // Numbers
        "{'n':{'$mod':[4,0]}}                    | {'n':12}                      | true",
        "{'n':{'$mod':[4,-1]}}                   | {'n':-5.9}                    | true",
        "{'n':{'$mod':[4,0]}}                    | {'n':1e99}                    | false",
        "{'n':{'$size':2.0}}                     | {'n':[1,2]}                   | true",
        // Two paths
        "{'$expr':{'$gt':['$spent','$budget']}}  | {'spent':5,'budget':4}        | true",
        "{'$expr':{'$gt':['$spent','$budget']}}  | {'spent':'5','budget':4}      | true",
        "{'$expr':{'$eq':['$a',null]}}           | {}                            | false",
        "{'$expr':{'$eq':['$i.n',[1,2]]}}        | {'i':[{'n':1},{},{'n':2}]}    | true",
        "{'$expr':{'$or':[{'$lt':['$a',1]},{'$eq':['$b',{'$literal':'$x'}]}]}}|{'a':3,'b':'$x'}|true",
        // Types
        "{'a':{'$type':'double'}}                | {'a':1.5}                     | true",
        "{'a':{'$type':2}}                       | {'a':['x']}                   | true",
        "{'a':{'$type':['null','array']}}        | {'a':[1]}                     | true",
        "{'a':{'$type':'null'}}                  | {}                            | false",
        "{'a':{'$exists':1}}                     | {'a':null}                    | true",
        "{'a':{'$exists':0}}                     | {'a':null}                    | false",
        // Objects as a whole
        "{'o':{'x':1,'y':2}}                     | {'o':{'x':1,'y':2}}           | true",
        "{'o':{'x':1,'y':2}}                     | {'o':{'x':1,'y':2,'z':3}}     | false",
        "{'o':{'$gt':{'x':1}}}                   | {'o':{'x':1,'y':0}}           | true",
        "{'o':{}}                                | {'o':{}}                      | true",
        "{'\"$ref\"':'x','$comment':'why'}       | {'$ref':'x'}                  | true",
        "{'o':{'$eq':{'$ref':'x'}}}              | {'o':{'$ref':'x'}}            | true",
      })
  void means(String filter, String document, boolean expected) {
    assertEquals(expected, matches(filter.replace("'\"$ref\"'", "'\\'$ref\\''"), "d1", document));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      value = {
        "{'_id':2}                       | 2   | true",
        "{'_id':2.0}                     | 2   | true",
        "{'_id':'2'}                     | 2   | true",
        "{'_id':{'$in':[1,2]}}           | 2   | true",
        "{'_id':{'$gt':9}}               | 10  | true",
        "{'_id':{'$gt':'9'}}             | 10  | false",
        "{'_id':2}                       | 02  | false",
        "{'_id':{'$ne':2}}               | 2   | false",
        "{'_id':{'$type':'string'}}      | d1  | true",
        "{'_id':{'$regex':'^d'}}         | d1  | true",
        "{'_id':null}                    | d1  | false",
        "{'_id.x':null}                  | d1  | true",
        "{'$expr':{'$eq':['$_id','$n']}} | 7   | true",
        "{'t':{'$elemMatch':{'_id':5}}}  | 7   | true",
      })
  void meansOfIds(String filter, String id, boolean expected) {
    assertEquals(expected, matches(filter, id, "{'n':7,'t':[{'_id':5}]}"));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      value = {
        "{'a':{'$near':1}}                        | $near is not supported; supported operators: $eq",
        "{'$where':'x'}                           | supported operators: $and $or $nor $expr",
        "{'$schema':'x'}                          | To match a field with that name, write \"\\\"$schema\\\"\"",
        "{'$gt':1}                                | $gt must be applied to a path",
        "{'a':{'$gt':1,'b':2}}                    | cannot mix operators and field names",
        "{'a':{'$in':[{'$regex':'x'}]}}           | $in requires values, not operators",
        "{'a':{'$all':[1,{'$elemMatch':{'b':1}}]}}| cannot mix values and $elemMatch",
        "{'a':{'$type':'date'}}                   | $type supports null, bool",
        "{'a':{'$exists':'no'}}                   | $exists requires true or false",
        "{'a':{'$mod':[0,0]}}                     | $mod requires a divisor",
        "{'a':{'$options':'i'}}                   | $options requires $regex",
        "{'a':{'$regex':'(?=x)'}}                 | lookaround and backreferences are not supported",
        "{'a':{'$regex':'(((a{99}){99}){99})'}}   | too many repetitions",
        "{'a':{'$regex':'(a*b{2}[}{]c){9999}'}}   | too many repetitions",
        "{'$expr':{'$gt':[{'$add':['$a',1]},2]}}  | $add is not supported in $expr",
        "{'a':{'$elemMatch':{'$expr':{}}}}        | whole documents",
        "{'0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0':1}  | at most 16 numeric segments",
      })
  void refusesWithWhatIsTaken(String filter, String message) {
    ProblemException refused =
        assertThrows(
            ProblemException.class, () -> FilterParser.parse(filter.trim().replace('\'', '"')));
    assertTrue(refused.problem().message().contains(message), refused.problem().message());
  }

  /// Patterns that take a backtracking search for ever.
  @Test
  void aPatternCannotTakeLong() {
    String text = "a".repeat(20_000);
    for (String pattern :
        new String[] {"(a+)+$", "(a|a)*b", "(.*)*x", "^(([a-z])+.)+[A-Z]([a-z])+$"}) {
      assertTimeoutPreemptively(
          Duration.ofSeconds(30),
          () -> matches("{'a':{'$regex':'" + pattern + "'}}", "d1", "{'a':'" + text + "'}"));
    }
  }
}
