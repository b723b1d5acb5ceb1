set(paths parquet cores stages workers)
set(all_settings no-ansi hive time-zone)
tusk_shell_tests(tables integration)
tusk_python_suites(tables integration PATHS ${paths} SETTINGS ${all_settings}
                   ONCE classic commits dbt early_joins formats imports interruptions kernels lazy_pandas libraries
                        malformed_records reference repetitions sail_pitfalls server threads wide_records)

foreach(path ${paths})
  tusk_pytest(tables.sample.${path} integration . -m sample --path ${path})
endforeach()
foreach(settings ${all_settings})
  tusk_pytest(tables.sample.${settings} integration . -m sample --settings ${settings})
endforeach()
