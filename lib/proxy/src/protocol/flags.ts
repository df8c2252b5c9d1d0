/**
 * Numbers of the MySQL client/server protocol that the proxy knows, as the manual's "Capabilities
 * Flags", "Command Phase" and "SERVER_STATUS_flags" name them.
 */

export const CLIENT_CONNECT_WITH_DB = 0x0000_0008;
export const CLIENT_COMPRESS = 0x0000_0020;
export const CLIENT_PROTOCOL_41 = 0x0000_0200;
export const CLIENT_SSL = 0x0000_0800;
export const CLIENT_SECURE_CONNECTION = 0x0000_8000;
export const CLIENT_MULTI_STATEMENTS = 0x0001_0000;
export const CLIENT_PLUGIN_AUTH = 0x0008_0000;
export const CLIENT_PLUGIN_AUTH_LENENC_CLIENT_DATA = 0x0020_0000;
export const CLIENT_SESSION_TRACK = 0x0080_0000;
export const CLIENT_DEPRECATE_EOF = 0x0100_0000;
export const CLIENT_OPTIONAL_RESULTSET_METADATA = 0x0200_0000;
export const CLIENT_ZSTD_COMPRESSION = 0x0400_0000;
export const CLIENT_QUERY_ATTRIBUTES = 0x0800_0000;
/** With any of these, packets and results cannot be followed. */
export const UNREADABLE_CAPABILITIES =
  CLIENT_COMPRESS | CLIENT_ZSTD_COMPRESSION | CLIENT_OPTIONAL_RESULTSET_METADATA;

export const SERVER_STATUS_IN_TRANS = 0x0001;
export const SERVER_MORE_RESULTS_EXISTS = 0x0008;
export const SERVER_STATUS_CURSOR_EXISTS = 0x0040;
export const SERVER_STATUS_LAST_ROW_SENT = 0x0080;
export const SERVER_SESSION_STATE_CHANGED = 0x4000;

export const COM = {
  quit: 0x01,
  initDb: 0x02,
  query: 0x03,
  fieldList: 0x04,
  statistics: 0x09,
  processKill: 0x0c,
  ping: 0x0e,
  changeUser: 0x11,
  stmtPrepare: 0x16,
  stmtExecute: 0x17,
  stmtSendLongData: 0x18,
  stmtClose: 0x19,
  stmtReset: 0x1a,
  setOption: 0x1b,
  stmtFetch: 0x1c,
  resetConnection: 0x1f,
} as const;

/** The COM_SET_OPTION value that enables multiple statements. The only other one disables them. */
export const MYSQL_OPTION_MULTI_STATEMENTS_ON = 0;

/** First byte of a packet that is not a row. */
export const OK = 0x00;
export const MORE_DATA = 0x01;
export const LOCAL_INFILE = 0xfb;
export const END = 0xfe;
export const ERROR = 0xff;

/** Payload bytes of a packet that is continued by the next one. */
export const FULL_PACKET = 0xff_ffff;
