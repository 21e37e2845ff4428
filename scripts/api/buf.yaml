version: v1
breaking:
  use: [FILE]
