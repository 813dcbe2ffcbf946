import { once } from 'node:events'
import { createServer, type IncomingHttpHeaders } from 'node:http'
import type { AddressInfo } from 'node:net'
import { text } from 'node:stream/consumers'
import { deflateSync } from 'node:zlib'
import { onTestFinished } from 'vitest'

export interface GlueReply {
  readonly status: number
  readonly body: object
}

export const glueVersion = (DataFormat: string, SchemaDefinition: string): GlueReply => ({
  status: 200,
  body: { DataFormat, SchemaDefinition, SchemaArn: 'arn:aws:glue:eu-west-1:111122223333:schema/shop/orders', VersionNumber: 2 },
})

export const glueError = (type: string, Message = ''): GlueReply => ({ status: 400, body: { __type: type, Message } })

interface GlueRequest {
  readonly SchemaVersionId?: string
  /** Sent by serializers, which look up the version of their schema. */
  readonly SchemaDefinition?: string
}

/** Answers Glue's requests on loopback until the test ends, and records them. */
export async function startFakeGlue(reply: (version: string, request: GlueRequest) => GlueReply) {
  const requests: { line: string; headers: IncomingHttpHeaders; body: string }[] = []
  const server = createServer((request, response) => {
    void text(request).then(body => {
      requests.push({ line: `${request.method} ${request.url}`, headers: request.headers, body })
      const parsed = JSON.parse(body) as GlueRequest
      const answer = reply(parsed.SchemaVersionId ?? '', parsed)
      response.writeHead(answer.status, { 'content-type': 'application/x-amz-json-1.1' }).end(JSON.stringify(answer.body))
    })
  })
  await once(server.listen(0, '127.0.0.1'), 'listening')
  onTestFinished(() => server.close().closeAllConnections())
  return { url: `http://127.0.0.1:${(server.address() as AddressInfo).port}`, requests }
}

export const glueVersionId = '4f0f1b2c-9d3e-4a5b-8c7d-0123456789ab'

/** A value as Amazon's serializer writes it. Compression 5 is zlib. */
export const glueFramed = (compression: 0 | 5, value: Uint8Array): Uint8Array =>
  Uint8Array.from([
    3,
    compression,
    ...Buffer.from(glueVersionId.replaceAll('-', ''), 'hex'),
    ...(compression === 5 ? deflateSync(value) : value),
  ])
