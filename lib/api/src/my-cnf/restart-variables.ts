/**
 * The settings that MySQL can change online, but that the operator applies with a rolling restart.
 * An online change reaches all members at once, while a restart stops at the first that fails.
 * Read-only variables are not listed.
 */
const GROUPS: readonly (readonly [string, string])[] = [
  [
    'It protects committed data. Some accept only their safe values.',
    `binlog_checksum binlog_error_action binlog_format binlog_max_flush_queue_time
     default_storage_engine default_table_encryption innodb_buffer_pool_filename
     innodb_checksum_algorithm innodb_doublewrite innodb_extend_and_initialize innodb_fast_shutdown
     innodb_flush_log_at_timeout innodb_log_checksums innodb_log_compressed_pages
     innodb_log_write_ahead_size innodb_redo_log_encrypt innodb_rollback_segments
     innodb_undo_log_encrypt innodb_use_fdatasync replica_exec_mode`,
  ],
  [
    'A wrong value could stop writes, replication or fencing on all members at once.',
    `flush flush_time innodb_max_purge_lag innodb_max_purge_lag_delay innodb_replication_delay
     max_binlog_cache_size max_binlog_stmt_cache_size max_write_lock_count
     replica_allow_higher_version_source replica_max_allowed_packet replica_type_conversions
     xa_detach_on_prepare`,
  ],
  [
    'A wrong value could exhaust the memory or the disk of all members at once.',
    `binlog_stmt_cache_size innodb_buffer_pool_size innodb_log_buffer_size innodb_redo_log_capacity
     key_buffer_size query_alloc_block_size range_alloc_block_size`,
  ],
  [
    'A wrong value could refuse logins or password changes on all members at once.',
    `caching_sha2_password_digest_rounds caching_sha2_password_enforce_storage_format
     caching_sha2_password_proxy_users caching_sha2_password_storage_format check_proxy_users
     default_password_lifetime init_connect password_history password_require_current
     password_reuse_interval protocol_compression_algorithms replica_compressed_protocol
     sha256_password_proxy_users ssl_cipher ssl_session_cache_mode ssl_session_cache_timeout
     tls_ciphersuites tls_version`,
  ],
  [
    'It changes what the agent or the proxy reads from the server.',
    `lc_messages log_timestamps session_track_gtids session_track_schema session_track_state_change
     session_track_system_variables session_track_transaction_info terminology_use_previous`,
  ],
  [
    'The agent sets it while the server runs, or when it starts the server.',
    `binlog_expire_logs_auto_purge binlog_group_commit_sync_delay
     binlog_group_commit_sync_no_delay_count clone_block_ddl innodb_max_dirty_pages_pct_lwm
     log_error_verbosity log_output`,
  ],
  [
    'It tunes replication, whose threads read most of these settings only when they start.',
    `gtid_executed_compression_period max_relay_log_size replica_allow_batching
     replica_checkpoint_group replica_checkpoint_period replica_parallel_workers
     replica_pending_jobs_size_max replica_transaction_retries rpl_read_size sync_relay_log_info
     sync_source_info`,
  ],
  [
    'The applier of a replica would keep the old value, and store or log other results than the primary.',
    `binlog_direct_non_transactional_updates binlog_row_image binlog_row_value_options
     binlog_rows_query_log_events binlog_transaction_compression
     binlog_transaction_compression_level_zstd block_encryption_mode default_week_format
     div_precision_increment innodb_ft_enable_stopword innodb_ft_user_stopword_table
     innodb_strict_mode max_points_in_geometry restrict_fk_on_non_standard_key`,
  ],
  [
    'Its default is chosen at the start, so removing it online would not restore the default.',
    `binlog_transaction_dependency_history_size character_set_filesystem character_set_server
     collation_server host_cache_size innodb_log_writer_threads innodb_parallel_read_threads
     lc_time_names max_binlog_size temptable_max_ram`,
  ],
  [
    'It takes full effect only at a start, or together with a setting that needs one.',
    `default_tmp_storage_engine enable_cascade_triggers innodb_commit_concurrency
     schema_definition_cache stored_program_definition_cache table_open_cache
     tablespace_definition_cache`,
  ],
  [
    'SET GLOBAL gives it another name, meaning or check than my.cnf does.',
    `default_time_zone external_table_secondary_storage_engine external_table_storage_engine
     innodb_buffer_pool_dump_now innodb_buffer_pool_load_abort innodb_buffer_pool_load_now
     innodb_ft_aux_table innodb_ft_server_stopword_table innodb_monitor_disable
     innodb_monitor_enable innodb_monitor_reset innodb_monitor_reset_all`,
  ],
];

export const RESTART_VARIABLES: readonly {
  readonly reason: string;
  readonly names: readonly string[];
}[] = GROUPS.map(([reason, names]) => ({ reason, names: names.split(/\s+/) }));
