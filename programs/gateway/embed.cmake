# Writes OUTPUT, a C file with the OpenAPI fragments of FOLDER as api_fragments.
file(GLOB fragments ${FOLDER}/*.yaml)
list(REMOVE_ITEM fragments ${FOLDER}/common.yaml)
list(PREPEND fragments ${FOLDER}/common.yaml) # its keys and tags come first in the document
set(arrays "")
set(rows "")
foreach(path IN LISTS fragments)
  get_filename_component(name ${path} NAME)
  string(MAKE_C_IDENTIFIER ${name} identifier)
  file(READ ${path} bytes HEX)
  string(REGEX REPLACE "(..)" "0x\\1," bytes "${bytes}")
  string(APPEND arrays "static const uint8_t ${identifier}[] = {${bytes}};\n")
  string(APPEND rows "    {\"${name}\", {${identifier}, sizeof ${identifier}}},\n")
endforeach()
file(WRITE ${OUTPUT} "#include \"programs/gateway/openapi/document.h\"\n${arrays}"
  "const struct fragment api_fragments[] = {\n${rows}    {NULL, {NULL, 0}},\n};\n")
