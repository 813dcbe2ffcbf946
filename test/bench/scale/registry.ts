// A read-only fake schema registry, in which each subject has one Avro schema.
import { once } from 'node:events'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import type { LargeCluster } from '../../helpers/clusters/large-cluster/large-cluster.ts'

const schema = JSON.stringify({ type: 'record', name: 'Event', fields: [{ name: 'id', type: 'long' }] })
const notFound = { error_code: 40_401, message: 'Not found' }

/** Returns its URL. Requests and response bodies share the cluster's link. */
export async function startRegistry(subjects: readonly string[], { uplink, downlink }: LargeCluster): Promise<string> {
  const server = createServer((request, response) => {
    const found = findResource(subjects, new URL(request.url ?? '', 'http://registry'))
    const body = Buffer.from(JSON.stringify(found ?? notFound))
    response.writeHead(found === undefined ? 404 : 200, { 'content-type': 'application/json', 'content-length': body.length })
    let leftBytes = body.length
    const download = downlink.open(chunk => {
      leftBytes -= chunk.length
      if (leftBytes > 0) response.write(chunk)
      else response.end(chunk)
    })
    response.once('close', () => download.close())
    // Short enough to arrive in one chunk.
    const head = Buffer.from([request.url, ...request.rawHeaders].join('\r\n')).subarray(0, 1_000)
    uplink.open(() => download.send(body)).send(head)
  })
  await once(server.listen(0, '127.0.0.1'), 'listening')
  return `http://127.0.0.1:${(server.address() as AddressInfo).port}`
}

function findResource(subjects: readonly string[], { pathname, searchParams }: URL): unknown {
  if (pathname === '/config') return { compatibilityLevel: 'BACKWARD' }
  if (pathname === '/contexts') return ['.']
  if (pathname === '/subjects') {
    const offset = Number(searchParams.get('offset'))
    return subjects.slice(offset, offset + (Number(searchParams.get('limit')) || subjects.length))
  }
  const [, id, usage] = /^\/schemas\/ids\/(\d+)(\/versions)?$/.exec(pathname) ?? []
  const owner = subjects[Number(id) - 1]
  if (owner !== undefined) return usage === undefined ? { schema } : [{ subject: owner, version: 1 }]
  const [, subject = '', version] = /^\/subjects\/([^/]+)\/versions(?:\/(1|latest))?$/.exec(pathname) ?? []
  const index = subjects.indexOf(subject)
  if (index < 0) return undefined
  return version === undefined ? [1] : { subject, version: 1, id: index + 1, schema }
}
