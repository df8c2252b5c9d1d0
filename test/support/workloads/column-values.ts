/** Generators of awkward values for every column type, as SQL. */
import * as fc from 'fast-check';

export const hex = (bytes) => `X'${Buffer.from(bytes).toString('hex')}'`;
export const name = (text) => `\`${text.replaceAll('`', '``')}\``;
const oneOf = (...literals) => fc.constantFrom(...literals);
const finite = { noNaN: true, noDefaultInfinity: true };
const exponential = (value) => (Object.is(value, -0) ? '-0e0' : value.toExponential());
const fraction = fc.integer().map((it) => it / 7919);
const double = fc.oneof(fc.double(finite), fraction).map(exponential);
const binary = (maxLength) => fc.uint8Array({ maxLength }).map(hex);
export const text = fc
  .oneof(fc.string({ unit: 'binary' }), fc.string({ unit: oneOf(...'\\\'";\0\r\n\x1a %_') }))
  .map((it) => `_utf8mb4 ${hex(it)}`);
const digits = (count) => fc.bigInt(0n, 10n ** BigInt(count) - 1n);

/** A column type, and SQL for values of it. */
export const TYPES = [
  ['FLOAT', fc.oneof(fc.float(finite), fraction).map(exponential)],
  ['FLOAT(10,2)', fc.oneof(double, oneOf('99999999.99'))],
  ['DOUBLE', double],
  ['DOUBLE(30,10)', double],
  [
    'DECIMAL(65,30)',
    fc.tuple(oneOf('', '-'), digits(35), digits(30)).map(([s, a, b]) => `${s}${a}.${b}`),
  ],
  ['BIGINT UNSIGNED', fc.bigInt(0n, 2n ** 64n - 1n)],
  ['INT(8) ZEROFILL', fc.nat()],
  ['BIT(1)', oneOf(0, 1)],
  ['BIT(64)', fc.bigInt(0n, 2n ** 64n - 1n)],
  ['BINARY(6)', binary(6)],
  ['BLOB', binary(40)],
  ['TEXT', text],
  ['CHAR(20) /*!80023 INVISIBLE */', text],
  ['VARCHAR(20) CHARSET latin1', fc.oneof(binary(20), oneOf("'plain'"))],
  ['VARCHAR(20) CHARSET utf16', text],
  ['VARCHAR(20) CHARSET cp932', oneOf("X'955C'", "X'8790'", "X'81E0'", "X'5C7E'", "'a'")],
  ["ENUM('', '2', '1', 'it''s', 'é')", fc.nat(5)],
  ["SET('2', '1', 'a''b')", fc.nat(7)],
  ['DATE', oneOf("'0000-00-00'", "'2020-00-00'", "'2021-02-31'", "'9999-12-31'")],
  ['DATETIME(6)', oneOf("'0000-00-00'", "'1000-01-01 00:00:00.000001'")],
  ['TIMESTAMP(3) NULL', oneOf('0', "'2021-10-31 02:30:00.123'", "'2038-01-19 03:14:07'")],
  ['TIME(6)', oneOf("'-838:59:59'", "'-00:00:00.000001'", "'12:00:00'")],
  ['YEAR', oneOf(0, 1901, 2000, 2155)],
  [
    'JSON',
    fc.oneof(
      fc
        .tuple(text, double, double)
        .map(
          ([key, a, b]) =>
            `JSON_OBJECT(${key}, JSON_ARRAY(${key}, ${a}, JSON_OBJECT('', ${b})), 'n', 1.50, 'u', 18446744073709551615)`,
        ),
      double.map((it) => `CAST(${it} AS JSON)`),
      oneOf("'null'", `'"1.5e3"'`, "'[{}, [], 1.0]'", 'JSON_ARRAY(0.12345678901234567890123)'),
    ),
  ],
  ['POINT', fc.tuple(double, double).map(([x, y]) => `POINT(${x}, ${y})`)],
  ['GEOMETRY', oneOf("ST_GeomFromText('LINESTRING(1.1 2, 3 4)', 4326)", 'GeometryCollection()')],
];
