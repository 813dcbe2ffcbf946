import { randomInt } from 'node:crypto'
import { createServer, type Server } from 'node:net'

/** Loopback ports that are all free at this moment. */
export async function freePorts(count: number): Promise<number[]> {
  const first = await freePortRun(count)
  return Array.from({ length: count }, (_, index) => first + index)
}

/**
 * The first of `count` consecutive free ports. They are below those that systems give to outgoing connections, which could otherwise
 * take one before it is used, and below those that starting clusters take for their controllers.
 */
export async function freePortRun(count: number): Promise<number> {
  for (let attempt = 0; attempt < 50; attempt++) {
    const first = randomInt(20_000, 29_000 - count)
    if (await areFree(first, count)) return first
  }
  throw new Error(`no ${count} consecutive free ports`)
}

async function areFree(first: number, count: number): Promise<boolean> {
  const results = await Promise.all(Array.from({ length: count }, (_, index) => isFree(first + index)))
  return results.every(Boolean)
}

function isFree(port: number): Promise<boolean> {
  return listen(port).then(
    server => new Promise(resolve => server.close(() => resolve(true))),
    () => false,
  )
}

function listen(port: number): Promise<Server> {
  return new Promise((resolve, reject) => {
    const server = createServer()
    server.once('error', reject)
    server.listen(port, '127.0.0.1', () => resolve(server))
  })
}
