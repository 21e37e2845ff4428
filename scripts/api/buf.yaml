version: v1
breaking:
  # A field or value may go if its number and name are reserved. A program that still uses it then sees its default.
  use:
    - FILE
    - FIELD_NO_DELETE_UNLESS_NAME_RESERVED
    - FIELD_NO_DELETE_UNLESS_NUMBER_RESERVED
    - ENUM_VALUE_NO_DELETE_UNLESS_NAME_RESERVED
    - ENUM_VALUE_NO_DELETE_UNLESS_NUMBER_RESERVED
  except: [FIELD_NO_DELETE, ENUM_VALUE_NO_DELETE]
  # Only nodes exchange these, and the tests with the released node check what it still sends.
  ignore_only:
    MESSAGE_NO_DELETE: &between_nodes [nexusd/mesh.proto, nexusd/notes.proto, nexusd/job_keys.proto, nexusd/job_volumes.proto]
    ENUM_NO_DELETE: *between_nodes
    RPC_NO_DELETE: [nexusd/mesh.proto]
