# The manual as a site, see scripts/nexusd-docs. The table in docs/README.md is its navigation.
site_name: NexusD
site_dir: target/site
strict: true
hooks: [scripts/docs/hooks.py]
theme:
  name: readthedocs
  navigation_depth: 2
plugins: [search]
markdown_extensions:
  - pymdownx.highlight: {use_pygments: false}
  - pymdownx.superfences
  - toc: {permalink: true}
validation:
  anchors: warn
  unrecognized_links: warn
not_in_nav: |
  /*.md
  /adr/
  /repository/
