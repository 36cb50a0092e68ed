tags:
  - {name: files, description: Store and fetch the files that workflows refer to.}
paths:
  /v1/namespaces/{namespace}/files:
    post:
      operationId: uploadFile
      tags: [files]
      summary: Store a file
      x-permission: start
      x-streamed-body: true
      description: >-
        The body is the file itself, and `Content-Type` its media type. `signal`, `serve`, `work`
        and `request` also allow an upload. The same bytes from the same credential get the same
        reference, so an upload can be repeated. A file above the limit fails with 413.
      parameters:
        - &namespace {$ref: '#/components/parameters/Namespace'}
        - &name
          name: name
          in: query
          description: 'The name of the file (default: `file`).'
          schema: {type: string, maxLength: 1024}
          example: invoice.pdf
      requestBody:
        content: &bytes {application/octet-stream: {schema: {type: string, format: binary}}}
      responses:
        '201':
          description: The file is stored.
          content: {application/json: {schema: {$ref: '#/components/schemas/FileReference'}}}
        default: &problem {$ref: '#/components/responses/Problem'}
  /v1/namespaces/{namespace}/files/{fileId}:
    get:
      operationId: downloadFile
      tags: [files]
      summary: Download a file
      x-permission: read
      description: >-
        `serve` also allows a download. If the stored bytes are corrupt, the request fails, or the
        connection is closed before the end of the file.
      parameters:
        - *namespace
        - &file
          name: fileId
          in: path
          required: true
          description: What follows the slash in the `$file` of the reference.
          schema: {type: string, pattern: '^[0-9a-f]{64}$'}
          example: ced1c892d7e5df05476bb84b5891b5b522d5df0813a1a4f64d8efc613cd119be
        - *name
      responses: &download
        '200':
          description: The file, as an attachment.
          content: *bytes
        default: *problem
    delete:
      operationId: deleteFile
      tags: [files]
      summary: Delete a file that nothing mentions
      description: >-
        It searches all runs, kept events, schedules and definitions first, which needs `read`.
      x-permission: control
      parameters:
        - *namespace
        - *file
        - name: force
          in: query
          description: Omit the search, and delete the file for all that mention it.
          schema: {type: boolean}
      responses:
        '204': {description: The file is deleted.}
        default: *problem
  /v1/namespaces/{namespace}/tasks/{taskId}/files/{fileId}:
    get:
      operationId: downloadTaskFile
      tags: [files]
      summary: Download a file that one of the caller's human tasks shows
      x-permission: work
      parameters:
        - *namespace
        - name: taskId
          in: path
          required: true
          description: The ID of the human task.
          schema: &id {type: string, minLength: 1, maxLength: 128}
          example: 019b5a3e-7c00-7d31-9d2b-5a0c6d1f7e42-2
        - *file
        - *name
        - name: decided
          in: query
          description: The caller has completed the task.
          schema: {type: boolean}
      responses: *download
  /v1/namespaces/{namespace}/requests/{id}/files/{fileId}:
    get:
      operationId: downloadRequestFile
      tags: [files]
      summary: Download a file that one of the caller's requests shows
      x-permission: request
      parameters:
        - *namespace
        - name: id
          in: path
          required: true
          description: The ID of the request.
          schema: *id
          example: 019b5a3e-7c00-7d31-9d2b-5a0c6d1f7e42
        - *file
        - *name
      responses: *download
components:
  schemas:
    FileReference:
      type: object
      description: Stands for a file in the data of a run. Pass it on unchanged.
      required: [$file, name, type, size, sha256]
      properties:
        $file: {type: string, description: 'The namespace, a slash, and the ID of the file.'}
        name: {type: string}
        type: {type: string, description: The media type.}
        size: {type: integer, format: int64, description: In bytes.}
        sha256: {type: string, description: 'The hash of the content, in hexadecimal.'}
      example:
        $file: shop/ced1c892d7e5df05476bb84b5891b5b522d5df0813a1a4f64d8efc613cd119be
        name: hello.txt
        type: text/plain
        size: 6
        sha256: 5891b5b522d5df086d0ff0b110fbd9d21bb4fc7163af34d08286a2e846f6be03
