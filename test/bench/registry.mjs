// The schema registry. It shares one core with its three brokers, and the clients have another.
import { execFileSync } from 'node:child_process'
import { join } from 'node:path'
import { setTimeout as wait } from 'node:timers/promises'
import { Pool } from 'undici'
import { startOurs } from './cluster.mjs'
import { measureRate, repeat } from './measure.mjs'

const clients = 16
const withRegistry = ['--no-ui', '--registry-port', '0']

export const parts = { requests, memory }

/** A record schema with common kinds of fields, different for each subject. */
const createSchema = number =>
  JSON.stringify({
    type: 'record',
    name: `Order${number}`,
    namespace: 'shop.orders',
    fields: [
      { name: 'id', type: 'long' },
      { name: 'customer', type: ['null', 'string'], default: null, doc: 'Empty for guests.' },
      { name: 'placedAt', type: { type: 'long', logicalType: 'timestamp-millis' } },
      { name: 'state', type: { type: 'enum', name: 'State', symbols: ['PLACED', 'PAID', 'SENT'] } },
      { name: 'total', type: { type: 'bytes', logicalType: 'decimal', precision: 12, scale: 2 } },
      { name: 'tags', type: { type: 'array', items: 'string' }, default: [] },
      ...Array.from({ length: 6 }, (_, index) => ({ name: `attribute${index}`, type: 'string', default: '' })),
    ],
  })

async function request(pool, method, path, body) {
  const headers = { 'content-type': 'application/vnd.schemaregistry.v1+json' }
  const response = await pool.request({ method, path, headers, body: body === undefined ? null : JSON.stringify(body) })
  const text = await response.body.text()
  if (response.statusCode !== 200) throw new Error(`${method} ${path}: ${text}`)
}

const register = (pool, number) =>
  request(pool, 'POST', `/subjects/orders-${number}-value/versions`, { schema: createSchema(number) })

/** Pins every thread of the process, including future ones. */
const pin = (processId, core) => execFileSync('taskset', ['-a', '-p', '-c', String(core), String(processId)])

async function requests(run) {
  const cluster = await run.startCluster({ args: withRegistry })
  pin(cluster.processIds()[0], 0)
  pin(process.pid, 1)
  const pool = new Pool(cluster.registry, { connections: clients })
  const measure = (durationMs, clientCount, work) => measureRate(run.scale(durationMs), Array.from({ length: clientCount }), work)
  let [registered, lookUps] = [0, 0]
  const registerNext = () => register(pool, registered++)
  const lookUpNext = () => request(pool, 'GET', `/schemas/ids/${1 + (lookUps++ % registered)}`)
  // The unused measurements give V8 time to compile.
  await measure(15_000, clients, registerNext)
  const many = await measure(5_000, clients, registerNext)
  const one = await measure(5_000, 1, registerNext)
  await measure(2_000, clients, lookUpNext)
  const byId = await measure(5_000, clients, lookUpNext)
  await pool.close()
  await cluster.stop()
  return {
    'look-up by id, per second': byId,
    [`register, ${clients} clients, per second`]: many,
    'register, one client, per second': one,
  }
}

/** Compares the memory for the same data with and without a registry that has read it. */
async function memory(run) {
  const subjects = run.scale(2_000)
  const withCluster = async (args, work) => {
    const cluster = await startOurs({ dataFolder: join(run.scratch, 'subjects'), args })
    return await work(cluster).finally(cluster.stop)
  }
  await withCluster(withRegistry, async cluster => {
    const pool = new Pool(cluster.registry, { connections: clients })
    await repeat(subjects, number => register(pool, number), clients).finally(() => pool.close())
  })
  const measureSettled = cluster => wait(run.scale(5_000)).then(cluster.residentMb)
  const without = await withCluster(['--no-ui'], measureSettled)
  return { [`memory with ${subjects} subjects, MB`]: (await withCluster(withRegistry, measureSettled)) - without }
}
