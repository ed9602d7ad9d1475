/** The names of PostgreSQL's parameters since version 13, without those of recovery. Patroni drops any other. */
const NAMES: readonly [since: number, removedIn: number, names: string][] = [
  [
    13,
    Infinity,
    `allow_in_place_tablespaces allow_system_table_mods application_name archive_command archive_mode archive_timeout
     array_nulls authentication_timeout autovacuum autovacuum_analyze_scale_factor autovacuum_analyze_threshold
     autovacuum_freeze_max_age autovacuum_max_workers autovacuum_multixact_freeze_max_age autovacuum_naptime
     autovacuum_vacuum_cost_delay autovacuum_vacuum_cost_limit autovacuum_vacuum_insert_scale_factor
     autovacuum_vacuum_insert_threshold autovacuum_vacuum_scale_factor autovacuum_vacuum_threshold
     autovacuum_work_mem backend_flush_after backslash_quote backtrace_functions bgwriter_delay bgwriter_flush_after
     bgwriter_lru_maxpages bgwriter_lru_multiplier bonjour bonjour_name bytea_output check_function_bodies
     checkpoint_completion_target checkpoint_flush_after checkpoint_timeout checkpoint_warning client_encoding
     client_min_messages cluster_name commit_delay commit_siblings config_file constraint_exclusion
     cpu_index_tuple_cost cpu_operator_cost cpu_tuple_cost cursor_tuple_fraction data_directory data_sync_retry
     datestyle deadlock_timeout debug_pretty_print debug_print_parse debug_print_plan debug_print_rewritten
     default_statistics_target default_table_access_method default_tablespace default_text_search_config
     default_transaction_deferrable default_transaction_isolation default_transaction_read_only dynamic_library_path
     dynamic_shared_memory_type effective_cache_size effective_io_concurrency enable_bitmapscan enable_gathermerge
     enable_hashagg enable_hashjoin enable_incremental_sort enable_indexonlyscan enable_indexscan enable_material
     enable_mergejoin enable_nestloop enable_parallel_append enable_parallel_hash enable_partition_pruning
     enable_partitionwise_aggregate enable_partitionwise_join enable_seqscan enable_sort enable_tidscan
     escape_string_warning event_source exit_on_error external_pid_file extra_float_digits from_collapse_limit fsync
     full_page_writes geqo geqo_effort geqo_generations geqo_pool_size geqo_seed geqo_selection_bias geqo_threshold
     gin_fuzzy_search_limit gin_pending_list_limit hash_mem_multiplier hba_file hot_standby hot_standby_feedback
     huge_pages ident_file idle_in_transaction_session_timeout ignore_checksum_failure ignore_invalid_pages
     ignore_system_indexes intervalstyle jit jit_above_cost jit_debugging_support jit_dump_bitcode jit_expressions
     jit_inline_above_cost jit_optimize_above_cost jit_profiling_support jit_provider jit_tuple_deforming
     join_collapse_limit krb_caseins_users krb_server_keyfile lc_messages lc_monetary lc_numeric lc_time
     listen_addresses lo_compat_privileges local_preload_libraries lock_timeout log_autovacuum_min_duration
     log_checkpoints log_connections log_destination log_directory log_disconnections log_duration
     log_error_verbosity log_executor_stats log_file_mode log_filename log_hostname log_line_prefix log_lock_waits
     log_min_duration_sample log_min_duration_statement log_min_error_statement log_min_messages
     log_parameter_max_length log_parameter_max_length_on_error log_parser_stats log_planner_stats
     log_replication_commands log_rotation_age log_rotation_size log_statement log_statement_sample_rate
     log_statement_stats log_temp_files log_timezone log_transaction_sample_rate log_truncate_on_rotation
     logging_collector logical_decoding_work_mem maintenance_io_concurrency maintenance_work_mem max_connections
     max_files_per_process max_locks_per_transaction max_logical_replication_workers max_parallel_maintenance_workers
     max_parallel_workers max_parallel_workers_per_gather max_pred_locks_per_page max_pred_locks_per_relation
     max_pred_locks_per_transaction max_prepared_transactions max_replication_slots max_slot_wal_keep_size
     max_stack_depth max_standby_archive_delay max_standby_streaming_delay max_sync_workers_per_subscription
     max_wal_senders max_wal_size max_worker_processes min_parallel_index_scan_size min_parallel_table_scan_size
     min_wal_size parallel_leader_participation parallel_setup_cost parallel_tuple_cost password_encryption
     plan_cache_mode port post_auth_delay pre_auth_delay quote_all_identifiers random_page_cost restart_after_crash
     restrict_nonsystem_relation_kind row_security search_path seq_page_cost session_preload_libraries
     session_replication_role shared_buffers shared_memory_type shared_preload_libraries ssl ssl_ca_file
     ssl_cert_file ssl_ciphers ssl_crl_file ssl_dh_params_file ssl_key_file ssl_max_protocol_version
     ssl_min_protocol_version ssl_passphrase_command ssl_passphrase_command_supports_reload ssl_prefer_server_ciphers
     standard_conforming_strings statement_timeout superuser_reserved_connections synchronize_seqscans
     synchronous_commit synchronous_standby_names syslog_facility syslog_ident syslog_sequence_numbers
     syslog_split_messages tcp_keepalives_count tcp_keepalives_idle tcp_keepalives_interval tcp_user_timeout
     temp_buffers temp_file_limit temp_tablespaces timezone timezone_abbreviations trace_notify trace_sort
     track_activities track_activity_query_size track_commit_timestamp track_counts track_functions track_io_timing
     transaction_deferrable transaction_isolation transaction_read_only transform_null_equals unix_socket_directories
     unix_socket_group unix_socket_permissions update_process_title vacuum_cost_delay vacuum_cost_limit
     vacuum_cost_page_dirty vacuum_cost_page_hit vacuum_cost_page_miss vacuum_freeze_min_age vacuum_freeze_table_age
     vacuum_multixact_freeze_min_age vacuum_multixact_freeze_table_age wal_buffers wal_compression
     wal_consistency_checking wal_init_zero wal_keep_size wal_level wal_log_hints wal_receiver_create_temp_slot
     wal_receiver_status_interval wal_receiver_timeout wal_recycle wal_retrieve_retry_interval wal_sender_timeout
     wal_skip_threshold wal_sync_method wal_writer_delay wal_writer_flush_after work_mem xmlbinary xmloption
     zero_damaged_pages`,
  ],
  [
    14,
    Infinity,
    `client_connection_check_interval compute_query_id default_toast_compression enable_async_append huge_page_size
     idle_session_timeout log_recovery_conflict_waits min_dynamic_shared_memory recovery_init_sync_method
     remove_temp_files_after_crash ssl_crl_dir track_wal_io_timing vacuum_failsafe_age vacuum_multixact_failsafe_age`,
  ],
  [
    15,
    Infinity,
    `archive_library debug_discard_caches enable_memoize log_startup_progress_interval recovery_prefetch
     recursive_worktable_factor stats_fetch_consistency wal_decode_buffer_size`,
  ],
  [
    16,
    Infinity,
    `createrole_self_grant debug_io_direct debug_parallel_query enable_presorted_aggregate gss_accept_delegation
     icu_validation_level max_parallel_apply_workers_per_subscription reserved_connections scram_iterations
     send_abort_for_crash send_abort_for_kill vacuum_buffer_usage_limit`,
  ],
  [
    17,
    Infinity,
    `allow_alter_system commit_timestamp_buffers debug_logical_replication_streaming enable_group_by_reordering
     event_triggers io_combine_limit max_notify_queue_pages multixact_member_buffers multixact_offset_buffers
     notify_buffers serializable_buffers subtransaction_buffers summarize_wal sync_replication_slots
     synchronized_standby_slots trace_connection_negotiation transaction_buffers transaction_timeout
     wal_summary_keep_time`,
  ],
  [
    18,
    Infinity,
    `autovacuum_vacuum_max_threshold autovacuum_worker_slots enable_distinct_reordering enable_self_join_elimination
     extension_control_path file_copy_method idle_replication_slot_timeout io_max_combine_limit io_max_concurrency
     io_method io_workers log_lock_failures max_active_replication_origins md5_password_warnings
     oauth_validator_libraries ssl_groups ssl_tls13_ciphers track_cost_delay_timing
     vacuum_max_eager_freeze_failure_rate vacuum_truncate`,
  ],
  [13, 18, `ssl_ecdh_curve`],
  [14, 18, `extension_destdir`],
  [13, 17, `db_user_namespace old_snapshot_threshold trace_recovery_messages`],
  [16, 17, `logical_replication_mode`],
  [13, 16, `force_parallel_mode vacuum_defer_cleanup_age`],
  [13, 15, `stats_temp_directory`],
  [13, 14, `operator_precedence_warning vacuum_cleanup_index_scale_factor`],
];

/** The parameters of a major version, in lower case; without a version, those of any. */
export function parameterNames(major?: number): string[] {
  const rows = NAMES.filter(([since, removedIn]) => major === undefined || (since <= major && major < removedIn));
  return rows.flatMap(([, , names]) => names.split(/\s+/));
}
