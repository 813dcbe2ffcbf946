// Plain JavaScript, because benchmarks and torture runs use it without a compiler.
import { randomInt } from 'node:crypto'
import { createServer } from 'node:net'

/**
 * Ports are given out in blocks. They are below those that systems give to outgoing connections, which could otherwise take one before
 * it is used, and below those that starting clusters take for their controllers.
 */
const blocks = { firstPort: 20_000, size: 10, count: 800 }
/**
 * Whoever takes a block listens on its mark, one of the ports from here. That keeps other test processes away from a port that is not in use
 * yet, or whose broker is stopped for a while.
 */
const firstMarkPort = 28_200
/** As long as a test may take. */
const markedForMs = 300_000

export async function freePorts(count) {
  const first = await freePortRun(count)
  return Array.from({ length: count }, (_, index) => first + index)
}

export async function freePortRun(count) {
  for (let attempt = 0; attempt < 200; attempt++) {
    const block = randomInt(blocks.count)
    const mark = await listen(firstMarkPort + block)
    if (mark === undefined) continue
    setTimeout(() => mark.close(), markedForMs).unref()
    const first = blocks.firstPort + block * blocks.size
    const results = await Promise.all(Array.from({ length: count }, (_, index) => isFree(first + index)))
    if (results.every(Boolean)) return first
  }
  throw new Error(`no ${count} consecutive free ports`)
}

async function isFree(port) {
  const server = await listen(port)
  if (server !== undefined) await new Promise(resolve => server.close(resolve))
  return server !== undefined
}

/** Undefined if the port is in use. The listener does not keep the process alive. */
function listen(port) {
  return new Promise(resolve => {
    const server = createServer(socket => socket.destroy())
    server.once('error', () => resolve(undefined))
    server.listen(port, '127.0.0.1', () => resolve(server.unref()))
  })
}
