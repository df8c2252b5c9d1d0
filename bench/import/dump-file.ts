/** Writes files in mysqldump's format. */
import { createWriteStream } from 'node:fs';
import { pipeline } from 'node:stream/promises';

export interface Shape {
  readonly tables: number;
  /** In each table. */
  readonly rows: number;
  /** mysqldump's default is 1 MB. With 0, each row has its own statement. */
  readonly statementBytes: number;
}

/** The average length of a row in the file. */
export const ROW_BYTES = 238;

const HEADER = `-- MySQL dump 10.13
/*!50503 SET NAMES utf8mb4 */;
/*!40103 SET TIME_ZONE='+00:00' */;
/*!40014 SET UNIQUE_CHECKS=0, FOREIGN_KEY_CHECKS=0 */;
/*!40101 SET SQL_MODE='NO_AUTO_VALUE_ON_ZERO' */;
/*!40111 SET SQL_NOTES=0 */;
`;
const NOTE = String.raw`Leave it at Zoë\'s door; ring twice.\n`;

function* table(name: string, { rows, statementBytes }: Shape): Generator<string> {
  yield `
--
-- Table structure for table ${name}
--

DROP TABLE IF EXISTS ${name};
/*!40101 SET @saved_cs_client     = @@character_set_client */;
/*!50503 SET character_set_client = utf8mb4 */;
CREATE TABLE ${name} (
  \`id\` int NOT NULL AUTO_INCREMENT,
  \`customer\` varchar(60) NOT NULL,
  \`placed\` datetime NOT NULL,
  \`total\` decimal(12,2) NOT NULL,
  \`note_of_${name.slice(1)} text,
  PRIMARY KEY (\`id\`)
) ENGINE=InnoDB AUTO_INCREMENT=${rows + 1} DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_0900_ai_ci;
/*!40101 SET character_set_client = @saved_cs_client */;

--
-- Dumping data for table ${name}
--

LOCK TABLES ${name} WRITE;
/*!40000 ALTER TABLE ${name} DISABLE KEYS */;
`;
  for (let id = 1; id <= rows;) {
    const values: string[] = [];
    for (let size = 0; size <= statementBytes && id <= rows; id += 1) {
      const row = `(${id},'customer-${(id * 7919) % 100_003}','2026-01-01 12:00:00',${id % 9973}.50,'${NOTE.repeat(1 + (id % 8))}')`;
      values.push(row);
      size += Buffer.byteLength(row) + 1;
    }
    yield `INSERT INTO ${name} VALUES ${values.join(',')};\n`;
  }
  yield `/*!40000 ALTER TABLE ${name} ENABLE KEYS */;\nUNLOCK TABLES;\n`;
}

/** The tables are named t1, t2 and so on. No two have the same definition. */
export async function writeDump(file: string, shape: Shape): Promise<void> {
  function* text(): Generator<string> {
    yield HEADER;
    for (let n = 1; n <= shape.tables; n += 1) yield* table(`\`t${n}\``, shape);
    yield '\n-- Dump completed\n';
  }
  await pipeline(text, createWriteStream(file));
}
