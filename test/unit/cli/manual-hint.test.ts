import { createServer, type AddressInfo } from 'node:net'
import { once } from 'node:events'
import { expect, it, onTestFinished } from 'vitest'
import { runCli } from '../../helpers/app/run-cli.ts'

it.each([true, false])('a connection error names the manual only on a terminal: %s', async isTerminal => {
  const server = createServer(socket => socket.on('error', () => undefined).end('HTTP/1.1 400 Bad Request\r\n\r\n'))
  await once(server.listen(0, '127.0.0.1'), 'listening')
  onTestFinished(() => void server.close())
  const address = `127.0.0.1:${(server.address() as AddressInfo).port}`
  const { stderr } = await runCli(['topics', '--list', '--bootstrap-server', address], '', { isTerminal })
  expect(stderr).toContain(`cannot use ${address}`)
  expect(stderr.endsWith('\nSee: brokerbench help manual troubleshooting\n')).toBe(isTerminal)
})
