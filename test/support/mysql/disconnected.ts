/** How mysql2 fails a statement on a closed connection, depending on when it notices the close. */
export const DISCONNECTED =
  /Connection lost|connection is in closed state|socket has been ended|ECONNRESET|EPIPE/;
