import * as net from 'node:net'
import { expect, it, onTestFinished } from 'vitest'
import {
  addressFallbackOptions,
  answeredFirst,
  rememberWorkingAddress,
} from '../../../../broker-core/kafka/env/node/network/host-addresses.ts'
import { nodeNetwork } from '../../../../broker-core/kafka/env/node/network/network.ts'

const six = { address: '2001:db8::1', family: 6 }
const four = { address: '192.0.2.1', family: 4 }

it('each address of a host gets two seconds of ten, and never less than Node gives it', () => {
  expect(addressFallbackOptions(10_000).autoSelectFamilyAttemptTimeout).toBe(2_000)
  expect(addressFallbackOptions(500).autoSelectFamilyAttemptTimeout).toBe(250)
})

it('the address that answered last is tried first, the others in their order', () => {
  expect(answeredFirst('both.example', [six, four])).toEqual([six, four])
  rememberWorkingAddress('both.example', four.address)
  expect(answeredFirst('both.example', [six, four])).toEqual([four, six])
  expect(answeredFirst('other.example', [six, four])).toEqual([six, four])
  rememberWorkingAddress('both.example', six.address)
  expect(answeredFirst('both.example', [six, four])).toEqual([six, four])
})

it('a host is resolved by its name, and the answering address is remembered', async () => {
  const server = net.createServer(socket => socket.destroy())
  onTestFinished(() => void server.close())
  await new Promise<void>(resolve => server.listen(0, '127.0.0.1', resolve))
  const { port } = server.address() as net.AddressInfo
  ;(await nodeNetwork.connect({ host: 'localhost', port }, { timeoutMs: 50_000 })).destroy()
  const both = [
    { address: '::1', family: 6 },
    { address: '127.0.0.1', family: 4 },
  ]
  expect(answeredFirst('localhost', both)[0]).toEqual(both[1])
  await expect(nodeNetwork.connect({ host: 'no-such-host.invalid', port }, { timeoutMs: 50_000 })).rejects.toMatchObject({
    kind: 'not-found',
  })
})
