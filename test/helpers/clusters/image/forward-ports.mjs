// forward-ports.mjs ADDRESS:PUBLISHED:PORT…: passes connections from loopback to the containers' own addresses, as a container engine does.
import { once } from 'node:events'
import { connect, createServer } from 'node:net'

for (const [address, published, port] of process.argv.slice(2).map(argument => argument.split(':'))) {
  const server = createServer({ noDelay: true }, client => {
    const container = connect({ host: address, port: Number(port), noDelay: true })
    client.pipe(container).pipe(client)
    client.on('error', () => container.destroy())
    container.on('error', () => client.destroy())
  })
  await once(server.listen(Number(published), '127.0.0.1'), 'listening')
}
process.stdout.write('listening\n')
