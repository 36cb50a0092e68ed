# Writes OUTPUT, a C file with the contents of FILES as the list of fragments NAME.
set(arrays "")
set(rows "")
foreach(path IN LISTS FILES)
  get_filename_component(name ${path} NAME)
  string(MAKE_C_IDENTIFIER ${name} identifier)
  file(READ ${path} bytes HEX)
  string(REGEX REPLACE "(..)" "0x\\1," bytes "${bytes}")
  string(APPEND arrays "static const uint8_t ${identifier}[] = {${bytes}};\n")
  string(APPEND rows "    {\"${name}\", {${identifier}, sizeof ${identifier}}},\n")
endforeach()
file(WRITE ${OUTPUT} "#include \"programs/gateway/openapi/document.h\"\n${arrays}"
  "const struct fragment ${NAME}[] = {\n${rows}    {NULL, {NULL, 0}},\n};\n")
