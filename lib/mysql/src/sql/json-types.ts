/**
 * SQL for the types of the scalars in a JSON document, other than null, in the order of its text.
 * The text alone does not tell a DECIMAL from a DOUBLE, or a DATETIME from a string. The result is
 * a JSON array, or NULL if there is no such scalar. It needs MySQL 8.0.
 */
export function jsonTypes(document: string): string {
  // The path matches every scalar, because MySQL treats one as an array of one element.
  const nodes = `JSON_TABLE(${document}, '$**[0]' COLUMNS (node JSON PATH '$')) AS json_nodes`;
  const type = 'JSON_TYPE(json_nodes.node)';
  return `(SELECT JSON_ARRAYAGG(${type}) FROM ${nodes} WHERE ${type} NOT IN ('OBJECT', 'ARRAY', 'NULL'))`;
}
