// What Node and the system need for the smallest steps that a broker cannot avoid.
import { spawn, spawnSync } from 'node:child_process'
import { once } from 'node:events'
import { closeSync, mkdtempSync, openSync, rmSync, writeSync } from 'node:fs'
import { connect } from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { setTimeout as wait } from 'node:timers/promises'
import { cpuSeconds } from './cluster.mjs'

const echoServer = `const server = require('node:net').createServer({ noDelay: true }, socket => socket.on('data', bytes => socket.write(bytes)))
server.listen(0, '127.0.0.1', () => console.log(server.address().port))`

export const median = values => values.toSorted((one, other) => one - other)[values.length >> 1]

export async function measureBareLimits() {
  const nodeStartMs = median(Array.from({ length: 7 }, () => timed(() => spawnSync(process.execPath, ['-e', '0']))))
  return { ...(await measureEcho()), writeMs: measureWrite(), nodeStartMs }
}

/** With a pause after each message, as between small requests: a thread that has slept finds its caches cold. */
async function measureEcho(count = 4_000) {
  const server = spawn(process.execPath, ['-e', echoServer], { stdio: ['ignore', 'pipe', 'inherit'] })
  const [port] = await once(server.stdout, 'data')
  const socket = connect({ host: '127.0.0.1', port: Number(port), noDelay: true })
  const echo = async () => {
    const startMs = performance.now()
    socket.write(new Uint8Array(200))
    await once(socket, 'data')
    return performance.now() - startMs
  }
  for (let round = 0; round < 20_000; round++) await echo()
  const before = cpuSeconds([server.pid])
  const times = []
  while (times.push(await echo()) < count) await wait(1)
  const echoCpuMs = ((cpuSeconds([server.pid]) - before) * 1000) / count
  socket.destroy()
  server.kill()
  return { echoMs: median(times), echoCpuMs }
}

function measureWrite(count = 20_000) {
  const folder = mkdtempSync(join(tmpdir(), 'brokerbench-bench-'))
  const file = openSync(join(folder, 'log'), 'w')
  const bytes = new Uint8Array(170)
  const tookMs = timed(() => {
    for (let at = 0; at < count; at++) writeSync(file, bytes)
  })
  closeSync(file)
  rmSync(folder, { recursive: true })
  return tookMs / count
}

function timed(work) {
  const startMs = performance.now()
  work()
  return performance.now() - startMs
}
