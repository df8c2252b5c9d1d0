/** Schemas that a logical copy easily gets wrong, and a way to read them that uses none of our hashes. */
import { name } from './column-values.ts';

/** 00:30 and 01:30 UTC are both 02:30 in Berlin on that day. The others are near midnight. */
const MOMENTS = `(1, '2024-10-27 00:30:00+00:00'), (2, '2024-10-27 01:30:00+00:00'),
  (3, '2024-02-29 18:00:00+00:00'), (4, '2024-06-30 22:30:00+00:00')`;

/** The first row has no TIMESTAMP, so nothing in it makes MySQL log the session's time zone. */
const zoned = (table: string, elements: string): string[] => [
  `CREATE TABLE ${table} (id INT PRIMARY KEY, at TIMESTAMP NULL, ${elements})`,
  `INSERT INTO ${table} (id, at) VALUES (0, NULL), ${MOMENTS}`,
];

export const ZONED: string[] = [
  ...zoned('in_virtual', 'day DATE AS (DATE(at)) VIRTUAL, KEY (day)'),
  ...zoned('in_stored', 'wall DATETIME AS (at) STORED, KEY (wall)'),
  ...zoned('in_index', 'KEY by_hour ((HOUR(at)))'),
  ...zoned('in_check', 'CHECK (id <> 3 OR HOUR(at) <> 18)'),
  ...zoned('in_chain', 'a DATETIME AS (at), b INT AS (HOUR(a)) INVISIBLE, UNIQUE (b, id)'),
  'CREATE TABLE from_number (n INT PRIMARY KEY, wall DATETIME AS (FROM_UNIXTIME(n)), KEY (wall))',
  'INSERT INTO from_number (n) VALUES (1729989000), (1729992600)',
  'CREATE TABLE to_moment (wall DATETIME PRIMARY KEY, at TIMESTAMP AS (wall) STORED)',
  "INSERT INTO to_moment (wall) VALUES ('2024-03-01 02:00')",
];

/** By schema. Each starts in a session without SQL modes. */
export const ODD_SCHEMAS: Record<string, string[]> = {
  warning_expressions: [
    'CREATE TABLE a (d DATE, t TIME, g DATETIME AS (ADDTIME(d, t)), s VARCHAR(9), n INT AS (s + 0) STORED, KEY (g))',
    "INSERT INTO a (d, t, s) VALUES ('0000-00-00', '10:00', 'x'), ('2024-00-00', '1:00', '12 cm')",
    'CREATE TABLE b (s VARCHAR(20), g DATETIME AS (s + INTERVAL 1 DAY), h TINYINT AS (LENGTH(s) * 99), KEY (h))',
    "INSERT INTO b (s) VALUES ('never'), ('2024-01-01')",
    'CREATE TABLE c (n INT, d DATE, g INT AS (1 DIV n) STORED, h INT AS (d < n), i INT AS (n = CAST(d AS TIME)), j INT AS (d = CONCAT(n, 0x78)), KEY ((n + d)))',
    "INSERT INTO c (n, d) VALUES (0, '2024-01-01'), (77, '0000-00-00')",
    'CREATE TABLE e (d DATE NOT NULL, v TEXT AS (d NOT IN (d, d)), s TIMESTAMP AS (d NOT IN (v, v)) STORED)',
    'INSERT IGNORE INTO e (d) VALUES (0), (0)',
    'CREATE TABLE d (n INT, g INT AS (n + 1) NOT NULL)',
    'INSERT IGNORE INTO d (n) VALUES (NULL), (1)',
  ],
  dates: [
    "SET sql_mode = 'ALLOW_INVALID_DATES'",
    "CREATE TABLE a (d DATE DEFAULT '2024-02-31', t DATETIME NOT NULL DEFAULT 0, s TIMESTAMP NOT NULL DEFAULT 0, y YEAR, m TIME(6))",
    "INSERT INTO a VALUES ('2023-02-30', '2024-00-10 01:00', 0, 0, '-838:59:59'), (0, 0, 0, '0', 0)",
    'CREATE TABLE b (at TIMESTAMP NOT NULL, day DATE AS (DATE(at)) STORED)',
    'INSERT INTO b (at) VALUES (0)',
  ],
  dates_from_text: [
    'CREATE TABLE a (d DATE, s CHAR(10), kept DATE AS (CAST(s AS DATE)) STORED)',
    "INSERT INTO a (d, s) VALUES ('2024-02-29', '2024-02-30')",
    'CREATE TABLE b (s CHAR(10), v DATE AS (CAST(s AS DATE)), KEY (v))',
    "INSERT INTO b (s) VALUES ('2024-02-30')",
    "SET sql_mode = 'ALLOW_INVALID_DATES'",
    'CREATE TABLE c (d DATETIME, n INT AS (DAY(d)) STORED)',
    "INSERT INTO c (d) VALUES ('2023-02-29')",
  ],
  members: [
    "CREATE TABLE a (e ENUM('', 'a') NOT NULL, twice ENUM('a', 'b', 'A'), digits ENUM('2', '1', '0'), s SET('', 'a'), again SET('é', 'e'), n SET('2', '1'))",
    'INSERT INTO a VALUES (0, 3, 1, 1, 2, 1), (1, 1, 3, 3, 3, 2), (2, 0, 0, 0, 1, 3)',
  ],
  numbers: [
    "SET sql_mode = 'NO_AUTO_VALUE_ON_ZERO'",
    'CREATE TABLE a (id INT AUTO_INCREMENT PRIMARY KEY, f FLOAT, g FLOAT(5,2), d DOUBLE, e DOUBLE(30,25), b BIT(64), z INT(5) ZEROFILL, hidden INT INVISIBLE)',
    'INSERT INTO a (id, f, g, d, e, b, z, hidden) VALUES (0, 3.402823466e38, 1e9, 5e-324, 0.1, ~0, 7, 1), (5, 1.2345678, -0e0, 1.7976931348623157e308, 1e9, 0, 0, 2)',
  ],
  checks: [
    'CREATE TABLE a (n INT, s VARCHAR(9), CHECK (n > 0) NOT ENFORCED, CHECK (s + 0 < 5))',
    "INSERT INTO a VALUES (-1, 'x')",
  ],
  shapes: [
    'CREATE TABLE a (g GEOMETRY NOT NULL SRID 4326, p POINT, SPATIAL KEY (g))',
    "INSERT INTO a VALUES (ST_GeomFromText('POINT(10 20)', 4326), ST_SRID(POINT(1, 2), 3857))",
    'CREATE TABLE b (g GEOMETRY NOT NULL, j JSON NOT NULL, n INT)',
    'INSERT IGNORE INTO b (g, j, n) VALUES (POINT(0, 0), JSON_ARRAY(NOW(), 1.50, 0x00ff), 1)',
  ],
  empty_json: [
    'CREATE TABLE a (n INT)',
    'INSERT INTO a VALUES (1)',
    'ALTER TABLE a ADD j JSON NOT NULL',
  ],
  texts: [
    "CREATE TABLE `a``; é` (`?` VARCHAR(9) CHARSET sjis DEFAULT _sjis 0x835c, b CHAR(2) CHARSET utf32 DEFAULT 'x', c BINARY(2) DEFAULT 0xff00, d ENUM(0xff, 'a') CHARSET binary, e VARCHAR(5) CHARSET latin1 AS (CONCAT(_latin1 0xe9, b)) STORED) COMMENT 'it''s \\\\'",
    'INSERT INTO `a``; é` (d) VALUES (1)',
  ],
  keys: [
    'SET foreign_key_checks = 0',
    'CREATE TABLE child (id INT PRIMARY KEY, p INT, q INT, FOREIGN KEY (p) REFERENCES gone (id), FOREIGN KEY (q) REFERENCES child (id))',
    'INSERT INTO child VALUES (1, 5, 6)',
    'CREATE TABLE words (FTS_DOC_ID BIGINT UNSIGNED NOT NULL, id INT PRIMARY KEY, t TEXT, FULLTEXT (t))',
    "INSERT INTO words VALUES (1, 2, 'first word'), (2, 1, 'second word')",
    "CREATE TABLE parts (d DATE, n INT) PARTITION BY RANGE (TO_DAYS(d)) SUBPARTITION BY KEY (n) SUBPARTITIONS 2 (PARTITION a VALUES LESS THAN (739000) COMMENT 'a;', PARTITION b VALUES LESS THAN MAXVALUE)",
    "INSERT INTO parts VALUES (0, 1), ('2025-01-01', 2), (NULL, NULL)",
  ],
  wide_connection: [
    'CREATE TABLE t (n INT, KEY hidden ((n + 1)) INVISIBLE)',
    'INSERT INTO t VALUES (1)',
    'SET collation_connection = ucs2_general_ci',
    'CREATE FUNCTION f() RETURNS INT RETURN 1',
  ],
  programs: [
    'CREATE TABLE t (n INT)',
    'CREATE FUNCTION f() RETURNS INT RETURN (SELECT COUNT(*) FROM z)',
    'CREATE VIEW z AS SELECT n FROM t',
    'CREATE VIEW a AS SELECT f() AS n FROM z',
    'CREATE TRIGGER b BEFORE INSERT ON t FOR EACH ROW SET NEW.n = NEW.n + 1',
    'CREATE TRIGGER c BEFORE INSERT ON t FOR EACH ROW PRECEDES b SET NEW.n = NEW.n * 2',
    'INSERT INTO t VALUES (1)',
    "SET sql_mode = 'ANSI,NO_BACKSLASH_ESCAPES', NAMES sjis",
    `CREATE PROCEDURE "p q"() SELECT '\\' || "n" FROM t`,
    `CREATE EVENT e ON SCHEDULE EVERY 1 YEAR STARTS '2037-01-01' DISABLE DO SELECT '\\'`,
  ],
};

type Rows = (sql: string) => Promise<Record<string, string | null>[]>;

const PROGRAMS = [
  ['TRIGGERS', 'TRIGGER_SCHEMA', 'TRIGGER_NAME, ACTION_ORDER, ACTION_STATEMENT, SQL_MODE'],
  [
    'ROUTINES',
    'ROUTINE_SCHEMA',
    'ROUTINE_NAME, ROUTINE_DEFINITION, SQL_MODE, CHARACTER_SET_CLIENT',
  ],
  ['EVENTS', 'EVENT_SCHEMA', 'EVENT_NAME, EVENT_DEFINITION, SQL_MODE, STARTS'],
  ['VIEWS', 'TABLE_SCHEMA', 'TABLE_NAME, VIEW_DEFINITION'],
];

/** The definitions, the rows, and what each index of a computed value finds. */
export async function stateOf(rows: Rows, schema: string): Promise<Record<string, unknown>> {
  await rows("SET optimizer_switch = 'use_invisible_indexes=on'");
  const list = async (sql: string) => (await rows(sql)).map((it) => Object.values(it));
  const state: Record<string, unknown> = {};
  await rows(
    `SET sql_mode = CONCAT(REGEXP_REPLACE(@@GLOBAL.sql_mode, 'NO_ZERO_\\\\w+', ''), ',ALLOW_INVALID_DATES'), information_schema_stats_expiry = 0`,
  );
  await rows(`USE ${name(schema)}`);
  for (const [view, column, columns] of PROGRAMS)
    state[view] = await list(
      `SELECT ${columns} FROM information_schema.${view} WHERE ${column} = DATABASE() ORDER BY 1`,
    );
  for (const [table] of await list("SHOW FULL TABLES WHERE Table_type = 'BASE TABLE'")) {
    const [[, create]] = await list(`SHOW CREATE TABLE ${name(table)}`);
    const columns = await rows(`SHOW FULL COLUMNS FROM ${name(table)}`);
    const cells = columns.map(({ Field, Type }, at) => {
      if (/^(enum|set|float|double)/.test(Type)) return `${name(Field)} + 0e0 AS c${at}`;
      const value = /^timestamp/.test(Type) ? `UNIX_TIMESTAMP(${name(Field)})` : name(Field);
      return `HEX(CAST(${value} AS BINARY)) AS c${at}`;
    });
    const found: unknown[] = [];
    for (const index of await rows(`SHOW INDEX FROM ${name(table)} WHERE Seq_in_index = 1`)) {
      const column = columns.find(({ Field }) => Field === index['Column_name']);
      if (column && !column['Extra'].includes('GENERATED')) continue;
      const part = index['Expression'] ?? name(index['Column_name']);
      const using = `${name(table)} FORCE INDEX (${name(index['Key_name'])})`;
      const values = `SELECT DISTINCT CAST(${part} AS CHAR) FROM ${name(table)} USE INDEX () WHERE ${part} IS NOT NULL ORDER BY 1`;
      for (const [value] of await list(values)) {
        const literal = /^-?\d+$/.test(value) ? value : `'${value}'`;
        found.push([value, await list(`SELECT COUNT(*) FROM ${using} WHERE ${part} = ${literal}`)]);
      }
    }
    state[table] = {
      // How a column prints its collation depends on how it was declared.
      create: create.replaceAll(/ (CHARACTER SET|COLLATE) \w+/g, ''),
      collations: columns.map((it) => it['Collation']),
      rows: (await list(`SELECT ${cells} FROM ${name(table)} USE INDEX ()`)).map(String).sort(),
      found,
    };
  }
  return state;
}
