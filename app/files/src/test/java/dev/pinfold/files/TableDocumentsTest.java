package dev.pinfold.files;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.pinfold.base.ProblemException;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/// `'` stands for `"` in what is expected.
class TableDocumentsTest {

  private static List<String> documents(String table, boolean allText) throws IOException {
    return documents(table, allText, null);
  }

  private static List<String> documents(String table, boolean allText, @Nullable DecimalMark mark)
      throws IOException {
    TableDocuments documents =
        new TableDocuments(
            new ByteArrayInputStream(table.getBytes(StandardCharsets.UTF_8)), allText, mark);
    List<String> all = new ArrayList<>();
    for (TableRows.Row row = documents.next(); row != null; row = documents.next()) {
      String json = new String(documents.json(row), StandardCharsets.UTF_8);
      all.add(row.line() + ": " + json.replace('"', '\''));
    }
    return all;
  }

  private static void check(String table, String... documents) throws IOException {
    assertEquals(List.of(documents), documents(table, false));
  }

  @Test
  void readsWhatSpreadsheetsSave() throws IOException {
    String[] people = {"2: {'name':'Ann','age':41}", "3: {'name':'Bob'}"};
    check("name,age\nAnn,41\nBob,\n", people);
    check("name;age\r\nAnn;41\r\nBob;\r\n", people);
    check("name\tage\nAnn\t41\nBob\t", people);
    check("\"name\",\"age\"\n\"Ann\",41\n\"Bob\",", people);
    check("sep=|\nname|age\nAnn|41\n", "3: {'name':'Ann','age':41}");
    check("People 2024;\n\nname;age\nAnn;41\n;\n", "4: {'name':'Ann','age':41}");
    check(
        "name,text\nAnn,\"a \"\"b\"\",\nc\"\nBob,x",
        "2: {'name':'Ann','text':'a \\'b\\',\\nc'}",
        "4: {'name':'Bob','text':'x'}");
    check("# by Ann\n# in May\nname,age\nAnn,41\n", "4: {'name':'Ann','age':41}");
    check("```csv\n_ID,n\na,1\n```\n", "3: {'_id':'a','n':1}");
    check("\"name\",\"age\"\n\"Ann\",\"41\"", "2: {'name':'Ann','age':41}");
    check("name\nAnn\nBob", "2: {'name':'Ann'}", "3: {'name':'Bob'}");
    check("name\nAnn", "2: {'name':'Ann'}");
    check("");
  }

  @Test
  void onlyWhatIsSurelyANumberIsOne() throws IOException {
    check(
        "a,b,c,d,e,f,g,h\n007,+49 30,-1.50,TRUE,\"5\",1e3,12345678901234567890,1.\n",
        "2: {'a':'007','b':'+49 30','c':-1.50,'d':true,'e':'5','f':1e3,'g':'12345678901234567890',"
            + "'h':'1.'}");
    check("a;b\n1,5;01.02.2024", "2: {'a':1.5,'b':'01.02.2024'}");
    check("a;b\n1.234,5;-0,25", "2: {'a':1234.5,'b':-0.25}");
    check("a\tb\n1,234;x\ty", "2: {'a':'1,234;x','b':'y'}");
    assertEquals(List.of("2: {'a':'1','b':'true'}"), documents("a,b\n1,true", true));
  }

  @Test
  void aNameWithDotsIsAPath() throws IOException {
    check(
        "_id,address.city,address.zip,a..b\n1,Rome,00100,x",
        "2: {'_id':1,'address':{'city':'Rome','zip':'00100'},'a..b':'x'}");
  }

  @Test
  void refusesWhatHasNoPlace() {
    for (String table :
        new String[] {"a,a\n1,2", "a,b\n1,2,3", "a,a.b\n1,2", "a.b,a\n1,2", "a,b\n\uFFFD,2"}) {
      assertThrows(ProblemException.class, () -> documents(table, false), table);
    }
  }

  @Test
  void theDecimalMarkIsDecidedPerColumn() throws IOException {
    check(
        "a;b\n15.000;1.500\n-20,25;0.25\n1.234,50;1,234.5",
        "2: {'a':15000,'b':1.500}",
        "3: {'a':-20.25,'b':0.25}",
        "4: {'a':1234.50,'b':1234.5}");
    check("a;b\n15.000;2,5", "2: {'a':15000,'b':2.5}");
    check("a;b\n1,500;192.168.100.200", "2: {'a':1.500,'b':'192.168.100.200'}");
    check("a,b\n15.000,x", "2: {'a':15.000,'b':'x'}");
    check("a\tb\n15.000\tx\n2,5\ty", "2: {'a':'15.000','b':'x'}", "3: {'a':'2,5','b':'y'}");
  }

  @Test
  void anAmbiguousNumberNeedsTheOption() throws IOException {
    for (String table : List.of("a;b\n15.000;x", "a;b\n15.000;x\n1,5;y\n1.5;z")) {
      ProblemException thrown = assertThrows(ProblemException.class, () -> documents(table, false));
      assertEquals("ambiguous_number", thrown.problem().code());
      assertEquals("2: {'a':15000,'b':'x'}", documents(table, false, DecimalMark.COMMA).getFirst());
      assertEquals(
          "2: {'a':15.000,'b':'x'}", documents(table, false, DecimalMark.POINT).getFirst());
    }
  }

  @Test
  void rejectsRowsAndHeadersBeyondTheLimits() {
    for (String table :
        List.of(
            "a,".repeat(30_000),
            "a.".repeat(5_000) + "a,b\n1,2",
            "a,b\n1" + ",1".repeat(30_000),
            "a,b\n1," + "x".repeat(TableRows.LINE_CHARS_MAX))) {
      assertThrows(ProblemException.class, () -> documents(table, false));
    }
  }

  @Test
  void anOpenQuoteBeforeALongLineAffectsOnlyItsRow() throws IOException {
    assertEquals(3, documents("a,b\r1,\"x\r2," + "y".repeat(2 << 20) + "\r3,z", false).size());
  }
}
