# The package stands in the folder python/ beside bin/, in a build as in an installation. A copy of
# cloudpickle goes with it, for interpreters that have none of their own.
find_path(CLOUDPICKLE_DIR cloudpickle.py PATHS /usr/lib/python3/dist-packages/cloudpickle NO_DEFAULT_PATH)
file(MAKE_DIRECTORY ${CMAKE_CURRENT_BINARY_DIR}/bundled)
file(CREATE_LINK ${CMAKE_CURRENT_SOURCE_DIR}/tusk ${CMAKE_CURRENT_BINARY_DIR}/tusk SYMBOLIC)
if(CLOUDPICKLE_DIR)
  file(CREATE_LINK ${CLOUDPICKLE_DIR} ${CMAKE_CURRENT_BINARY_DIR}/bundled/cloudpickle SYMBOLIC)
else()
  message(STATUS "python3-cloudpickle is not installed: Python programs will need `pip install cloudpickle`")
endif()
