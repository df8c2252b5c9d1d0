/** Writes a file in mysqldump's format: one table, and extended INSERT statements of 1 MB. */
import { createWriteStream } from 'node:fs';
import { pipeline } from 'node:stream/promises';

const STATEMENT_BYTES = 1_000_000;
const HEADER = `-- MySQL dump 10.13
/*!50503 SET NAMES utf8mb4 */;
/*!40014 SET UNIQUE_CHECKS=0, FOREIGN_KEY_CHECKS=0 */;
/*!40101 SET SQL_MODE='NO_AUTO_VALUE_ON_ZERO' */;
DROP TABLE IF EXISTS \`orders\`;
CREATE TABLE \`orders\` (
  \`id\` int NOT NULL AUTO_INCREMENT,
  \`customer\` varchar(60) NOT NULL,
  \`placed\` datetime NOT NULL,
  \`total\` decimal(12,2) NOT NULL,
  \`note\` text,
  PRIMARY KEY (\`id\`)
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_0900_ai_ci;
LOCK TABLES \`orders\` WRITE;
`;
const NOTE = String.raw`Leave it at Zoë\'s door; ring twice.\n`.repeat(8);

/** @returns the number of rows */
export async function writeDump(file: string, bytes: number): Promise<number> {
  let id = 0;
  function* statements(): Generator<string> {
    yield HEADER;
    for (let written = 0; written < bytes; written += STATEMENT_BYTES) {
      const rows: string[] = [];
      for (let size = 0; size < STATEMENT_BYTES;) {
        id += 1;
        const note = NOTE.slice(0, (NOTE.length / 8) * (1 + (id % 8)));
        const row = `(${id},'customer-${(id * 7919) % 100_003}','2026-01-01 12:00:00',${id % 9973}.50,'${note}')`;
        rows.push(row);
        size += Buffer.byteLength(row) + 1;
      }
      yield `INSERT INTO \`orders\` VALUES ${rows.join(',')};\n`;
    }
    yield 'UNLOCK TABLES;\n-- Dump completed\n';
  }
  await pipeline(statements, createWriteStream(file));
  return id;
}
