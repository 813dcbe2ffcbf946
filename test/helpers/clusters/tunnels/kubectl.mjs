// A fake `kubectl port-forward`, with its messages. `cluster.json` in KUBECTL_FOLDER has the local port behind each
// `NAMESPACE/TYPE/NAME:PORT`. Each start adds its process id and its arguments to `starts.jsonl` there. The file `context` has the
// current context, and `stuck` the id of a process that stays alive but fails every connection.
import { appendFileSync, existsSync, readFileSync } from 'node:fs'
import { connect, createServer } from 'node:net'
import { join } from 'node:path'
import { parseArgs } from 'node:util'

const folder = process.env.KUBECTL_FOLDER ?? ''
if (process.argv[2] === 'config') {
  console.log(readFileSync(join(folder, 'context'), 'utf8'))
  process.exit(0)
}
appendFileSync(join(folder, 'starts.jsonl'), `${JSON.stringify({ pid: process.pid, args: process.argv.slice(2) })}\n`)
const text = { type: 'string' }
const { values, positionals } = parseArgs({ options: { address: text, context: text, namespace: text }, allowPositionals: true })
const [, resource = '', ports = ''] = positionals
const [local, remote] = ports.split(':')
const behind = () =>
  JSON.parse(readFileSync(join(folder, 'cluster.json'), 'utf8'))[`${values.namespace ?? 'default'}/${resource}:${remote}`]

function fail(message) {
  console.error(message)
  process.exit(1)
}

if (![undefined, 'staging'].includes(values.context)) fail(`error: context "${values.context}" does not exist`)
if (behind() === undefined) fail(`Error from server (NotFound): ${resource.replace('/', 's "')}" not found`)
const server = createServer(client => {
  console.log(`Handling connection for ${server.address().port}`)
  if (existsSync(join(folder, 'stuck')) && ['all', String(process.pid)].includes(readFileSync(join(folder, 'stuck'), 'utf8'))) {
    console.error(
      `E0101 00:00:00.000000 1 portforward.go:347] error creating error stream for port 1 -> ${remote}: Timeout occurred`,
    )
    return client.destroy()
  }
  const pod = connect(behind() ?? fail('error: lost connection to pod'), '127.0.0.1')
  for (const socket of [client, pod]) socket.on('error', () => {}).on('close', () => [client, pod].map(it => it.destroy()))
  client.pipe(pod).pipe(client)
})
server.listen(Number(local), values.address, () =>
  console.log(`Forwarding from ${values.address}:${server.address().port} -> ${remote}`),
)
