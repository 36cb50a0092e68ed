# The manual as a site: scripts/build-manual. The navigation comes from docs/README.md.
site_name: pawl manual
site_dir: build/manual
use_directory_urls: false # so that the pages also work without a server
strict: true
validation:
  absolute_links: warn
  unrecognized_links: warn
  anchors: warn
# MkDocs' own themes need inline scripts, which the gateway's content security policy forbids.
theme:
  name: null
  custom_dir: packaging/manual/theme
  search_index_only: true
hooks: [packaging/manual/hooks.py]
plugins: [search]
markdown_extensions:
  - pymdownx.superfences
  - sane_lists
  - toc:
      anchorlink: true
      slugify: !!python/object/apply:pymdownx.slugs.slugify { kwds: { case: lower } } # as GitHub
