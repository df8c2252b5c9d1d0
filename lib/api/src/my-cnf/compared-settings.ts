/** The settings that decide what an application's statements return, store or are refused for. */

/** With the values of a member whose spec does not set them. They are the same in 8.4 and 9.7. */
export const MEMBER_DEFAULTS: Readonly<Record<string, string>> = {
  sql_mode:
    'ONLY_FULL_GROUP_BY,STRICT_TRANS_TABLES,NO_ZERO_IN_DATE,NO_ZERO_DATE,ERROR_FOR_DIVISION_BY_ZERO,NO_ENGINE_SUBSTITUTION',
  character_set_server: 'utf8mb4',
  collation_server: 'utf8mb4_0900_ai_ci',
  default_collation_for_utf8mb4: 'utf8mb4_0900_ai_ci',
  init_connect: '',

  transaction_isolation: 'REPEATABLE-READ',
  autocommit: 'ON',
  completion_type: 'NO_CHAIN',
  innodb_rollback_on_timeout: 'OFF',
  innodb_lock_wait_timeout: '50',
  lock_wait_timeout: '31536000',
  innodb_table_locks: 'ON',
  innodb_deadlock_detect: 'ON',
  xa_detach_on_prepare: 'ON',

  auto_increment_increment: '1',
  auto_increment_offset: '1',
  innodb_autoinc_lock_mode: '2',

  block_encryption_mode: 'aes-128-ecb',
  default_week_format: '0',
  div_precision_increment: '4',
  group_concat_max_len: '1024',
  lc_time_names: 'en_US',
  lc_messages: 'en_US',
  max_sort_length: '1024',
  windowing_use_high_precision: 'ON',
  information_schema_stats_expiry: '86400',
  updatable_views_with_limit: 'YES',

  explicit_defaults_for_timestamp: 'ON',
  innodb_default_row_format: 'dynamic',
  innodb_strict_mode: 'ON',
  restrict_fk_on_non_standard_key: 'ON',
  sql_require_primary_key: 'OFF',
  sql_generate_invisible_primary_key: 'OFF',
  show_gipk_in_create_table_and_information_schema: 'ON',

  innodb_ft_min_token_size: '3',
  innodb_ft_max_token_size: '84',
  innodb_ft_enable_stopword: 'ON',
  innodb_ft_server_stopword_table: '',
  innodb_ft_user_stopword_table: '',
  ngram_token_size: '2',

  activate_all_roles_on_login: 'OFF',
  mandatory_roles: '',
  automatic_sp_privileges: 'ON',

  max_execution_time: '0',
  max_join_size: '18446744073709551615',
  max_allowed_packet: '67108864',
  max_sp_recursion_depth: '0',
  cte_max_recursion_depth: '1000',
  regexp_time_limit: '32',
  regexp_stack_limit: '8000000',
  wait_timeout: '28800',
  interactive_timeout: '28800',
  local_infile: 'OFF',
  log_bin_trust_function_creators: 'OFF',

  // These have no option in my.cnf, so a source has them from SET GLOBAL or SET PERSIST.
  foreign_key_checks: 'ON',
  unique_checks: 'ON',
  sql_auto_is_null: 'OFF',
  sql_safe_updates: 'OFF',
  sql_select_limit: '18446744073709551615',
};

/** A larger value, or ON, only allows more. It matters only if the source has it. */
export const LIMITS: ReadonlySet<string> = new Set(
  `max_allowed_packet max_sp_recursion_depth cte_max_recursion_depth regexp_stack_limit wait_timeout
  interactive_timeout local_infile log_bin_trust_function_creators`.split(/\s+/),
);

/** How a source behaves that is older than the setting. */
export const BEFORE_THE_SETTING: Readonly<Record<string, string>> = {
  default_collation_for_utf8mb4: 'utf8mb4_general_ci',
  information_schema_stats_expiry: '0',
  restrict_fk_on_non_standard_key: 'OFF',
};
