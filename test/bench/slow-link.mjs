import { once } from 'node:events'
import { connect, createServer } from 'node:net'
import { importHelper } from '../helpers/project/build-tool.mjs'

/** Returns the address mappings of a connection that reaches these brokers through one slow link. */
export async function openSlowLink(run, bootstrap, { megabitsPerSecond = 10 } = {}) {
  const slowLink = { roundTripMs: 50, megabitsPerSecond }
  const { SharedLink } = await importHelper(run, 'clusters/large-cluster/shared-link.ts')
  const env = { clock: { monotonicMs: () => performance.now() }, timers: { after: (ms, work) => setTimeout(work, ms) } }
  const link = { up: new SharedLink(env, () => slowLink), down: new SharedLink(env, () => slowLink), requests: 0 }
  const mappings = await Promise.all(bootstrap.split(',').map(async it => `${it}=${await relay(run, it, link)}`))
  return { link, mappings }
}

/** Returns a local address that reaches a broker through the link. */
async function relay(run, address, link) {
  const [host, port] = address.split(':')
  const forward = (from, to, direction) => {
    const flow = direction.open(bytes => to.write(bytes))
    from.setNoDelay().on('data', flow.send)
    for (const event of ['error', 'close']) from.on(event, () => to.destroy())
  }
  const server = createServer(client => {
    const broker = connect(Number(port), host)
    forward(client, broker, link.up)
    forward(broker, client, link.down)
    let unread = Buffer.alloc(0)
    client.on('data', bytes => {
      unread = Buffer.concat([unread, bytes])
      for (; unread.length >= 4 && unread.length >= 4 + unread.readInt32BE(); link.requests++)
        unread = unread.subarray(4 + unread.readInt32BE())
    })
  }).listen(0, '127.0.0.1')
  run.defer(() => void server.close())
  await once(server, 'listening')
  return `127.0.0.1:${server.address().port}`
}
