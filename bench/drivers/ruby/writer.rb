# Writes through ActiveRecord, for one client. See ../clients.ts for the input and output.
require 'logger'
require 'active_record'

$stdout.sync = true
# Ruby raises SIGTERM as an exception. A failed rollback would replace it, and the loop would go on.
trap('TERM', 'SYSTEM_DEFAULT')
id, _settings, port, username, password = ENV.fetch('CLIENTS').split("\t")
ActiveRecord::Base.establish_connection(
  adapter: 'mysql2', host: ENV.fetch('DB_HOST'), port: port.to_i, database: 'app',
  username: username, password: password, encoding: 'utf8mb4',
  sslca: ENV.fetch('CA_FILE'), sslverify: true,
  prepared_statements: true, reconnect: false, connection_retries: 0
)

class Row < ActiveRecord::Base
  self.table_name = 'w'
end

first = nil
1.step do |n|
  begin
    Row.transaction do
      row = Row.create!(client: id, n: n)
      # ActiveRecord keeps this statement prepared, and closes that of the insert.
      raise "Row #{n} was not read back" unless Row.find(row.id).n == n
    end
    current = Row.connection.raw_connection
    raise 'ActiveRecord has replaced its connection' unless current.equal?(first ||= current)

    puts "#{id}\tok\t#{n}"
  rescue StandardError => e
    puts "#{id}\terror\t#{e.class} #{e.message.tr("\n", ' ')}"
  end
  sleep 0.2
end
