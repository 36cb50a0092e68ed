import static java.nio.file.StandardOpenOption.APPEND;
import static java.nio.file.StandardOpenOption.CREATE;

import example.pawl.Client;
import example.pawl.Connection;
import example.pawl.JsonCodec;
import example.pawl.StepType;
import example.pawl.Worker;
import example.pawl.function.FunctionOptions;
import example.pawl.function.SignalType;
import example.pawl.function.UpdateType;
import example.pawl.function.WorkflowContext;
import example.pawl.function.WorkflowFunction;
import java.io.IOException;
import java.math.BigDecimal;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Timestamp;
import java.time.DayOfWeek;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.Month;
import java.time.MonthDay;
import java.time.OffsetDateTime;
import java.time.OffsetTime;
import java.time.Period;
import java.time.Year;
import java.time.YearMonth;
import java.time.ZoneId;
import java.time.ZonedDateTime;
import java.util.ArrayList;
import java.util.Date;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;

/**
 * Passes values whose JSON depends on the release of Jackson through a safe and an unsafe function.
 * The arguments are a ledger, and "record" or "finish".
 */
public final class Parcels {
  enum Status {
    ON_HOLD,
    SENT;

    @Override
    public String toString() {
      return name().toLowerCase(Locale.ROOT).replace('_', ' ');
    }
  }

  /** No field is named as its property is. */
  static final class Link {
    private transient String address;
    private transient boolean works;
    private transient int across;
    private transient String mail;

    public String getURL() {
      return address;
    }

    public void setURL(String value) {
      address = value;
    }

    public boolean isOK() {
      return works;
    }

    public void setOK(boolean value) {
      works = value;
    }

    public int getxAxis() {
      return across;
    }

    public void setxAxis(int value) {
      across = value;
    }

    public String getEMail() {
      return mail;
    }

    public void setEMail(String value) {
      mail = value;
    }

    @Override
    public String toString() {
      return address + " " + works + " " + across + " " + mail;
    }
  }

  /** It has no setter, and a field whose name differs from that of its getter only in case. */
  static final class Label {
    private final List<String> lines = new ArrayList<>();
    private String iPhone;

    public List<String> getLines() {
      return lines;
    }

    public String getIPhone() {
      return iPhone;
    }

    public void setIPhone(String value) {
      iPhone = value;
    }

    @Override
    public String toString() {
      return lines + " " + iPhone;
    }
  }

  record Times(
      Month month,
      Map<Month, DayOfWeek> firstDays,
      Year year,
      YearMonth period,
      MonthDay birthday,
      LocalDate day,
      LocalTime time,
      LocalDateTime local,
      Instant instant,
      OffsetTime opens,
      OffsetDateTime offset,
      ZonedDateTime zoned,
      ZoneId zone,
      Duration duration,
      Period term) {}

  /** Java 17 and 25 print some doubles differently, and a Date prints no milliseconds. */
  record Figures(
      List<Double> doubles, float weight, Date date, java.sql.Date day, Timestamp stamp) {
    @Override
    public String toString() {
      return List.of(
              doubles.stream().map(Double::toHexString).toList(),
              Float.toHexString(weight),
              date.getTime(),
              day.getTime(),
              stamp.getTime())
          .toString();
    }
  }

  record Parcel(
      Status status,
      Map<Status, Integer> counts,
      List<Locale> locales,
      Map<Locale, String> names,
      List<BigDecimal> prices,
      Optional<UUID> id,
      String URL,
      Link link,
      Label label,
      Times times,
      Figures figures) {}

  static final SignalType<Parcel> GO = new SignalType<>("go") {};
  static final SignalType<Object> RAW = new SignalType<>("raw") {};
  static final UpdateType<Void, Void> PING = new UpdateType<>("ping") {};

  static Parcel sample() {
    Link link = new Link();
    link.setURL("https://example.com/1");
    link.setOK(true);
    link.setxAxis(7);
    link.setEMail("a@example.com");
    Label label = new Label();
    label.getLines().add("fragile");
    label.setIPhone("555");

    Instant instant = Instant.parse("2027-03-31T21:30:00.120Z");
    Locale serbian = Locale.forLanguageTag("sr-Latn-RS");
    return new Parcel(
        Status.ON_HOLD,
        Map.of(Status.SENT, 2),
        List.of(Locale.US, Locale.GERMAN, serbian, Locale.ROOT),
        Map.of(Locale.CANADA_FRENCH, "colis"),
        List.of(new BigDecimal("100.00"), new BigDecimal("19.90"), new BigDecimal("1E+3")),
        Optional.of(new UUID(1, 2)),
        "component",
        link,
        label,
        new Times(
            Month.MARCH,
            Map.of(Month.JANUARY, DayOfWeek.FRIDAY),
            Year.of(2027),
            YearMonth.of(2027, 3),
            MonthDay.of(2, 29),
            LocalDate.of(2027, 3, 31),
            LocalTime.of(9, 0),
            LocalDateTime.parse("2027-03-31T21:30:00.5"),
            instant,
            OffsetTime.parse("09:00+02:00"),
            OffsetDateTime.parse("2027-03-31T21:30-04:00"),
            ZonedDateTime.parse("2027-07-01T10:00+01:00[Europe/London]"),
            ZoneId.of("Asia/Tokyo"),
            Duration.ofMillis(90_500),
            Period.of(1, 2, 3)),
        new Figures(
            List.of(0.1, 3.0, 2e23, 1e-5, 2.0E-3, 1.0E23),
            1.1f,
            Date.from(instant),
            new java.sql.Date(Duration.ofDays(20_000).toMillis()),
            Timestamp.from(instant)));
  }

  private final Path ledger;
  private final String name;
  private final StepType<Parcel, Parcel> load;
  private final StepType<Parcel, Object> loadRaw;

  private Parcels(Path ledger, String name) {
    this.ledger = ledger;
    this.name = name;
    load = new StepType<>("load-" + name) {};
    loadRaw = new StepType<>("load-" + name) {};
  }

  /** Returns what the function has read, and the JSON of a client, a handler and itself. */
  private List<Object> ship(WorkflowContext ctx, Parcel input) {
    Parcel loaded = ctx.start(load, sample()).get();
    ctx.start(load, loaded).get();
    ctx.expose(loaded);
    ctx.next(PING).get().reply(null);

    Parcel sent = ctx.next(GO).get();
    Object raw = ctx.next(RAW).get();
    List<String> tags = loaded.locales().stream().map(Locale::toLanguageTag).toList();
    String seen = List.of(input, loaded, sent, tags).toString();
    return List.of(seen, raw, ctx.start(loadRaw, sent).get(), sample());
  }

  private void note(String workflow, Object value) throws IOException {
    Files.writeString(ledger, workflow + " " + value + "\n", CREATE, APPEND);
  }

  private void serve(Connection connection, FunctionOptions options, boolean records)
      throws IOException {
    var function =
        new WorkflowFunction<Parcel, List<Object>>(name, "1.0.0", this::ship, options) {};
    try (Worker worker = Worker.builder().connection(connection).build();
        Client client = new Client(connection)) {
      worker.handle(
          load,
          (parcel, step) -> {
            note(step.workflowId(), parcel);
            return sample();
          });
      worker.register(function).start();

      if (records) {
        client.workflow(name + "-open").updateWithStart(function, sample(), PING, null);
        client.workflow(name + "-finished").updateWithStart(function, sample(), PING, null);
      }
      String id = name + (records ? "-finished" : "-open");
      var run = client.workflow(id);
      note(id, run.state(Parcel.class));
      run.signal(GO.with(sample()));
      run.signal(RAW.with(sample()));
      run.result();
    }
  }

  static void run(JsonCodec codec, String[] args) throws IOException {
    Path ledger = Path.of(args[0]);
    boolean records = "record".equals(args[1]);
    Connection.Builder connection = Connection.builder().codec(codec);
    new Parcels(ledger, "unsafe").serve(connection.build(), new FunctionOptions(), records);
    FunctionOptions safe = new FunctionOptions().defaults("safe");
    new Parcels(ledger, "safe").serve(connection.defaults("safe").build(), safe, records);
  }

  public static void main(String[] args) throws IOException {
    run(Connection.fromEnvironment().codec(), args);
  }
}
