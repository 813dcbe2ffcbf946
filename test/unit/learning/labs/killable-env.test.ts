import { expect, it, vi } from 'vitest'
import type { Socket, SocketHandlers } from '../../../../broker-core/kafka/env/network.ts'
import { nodeEnv } from '../../../../broker-core/kafka/env/node/node-env.ts'
import { killableEnv } from '../../../../src-main/learning/labs/consumer/killable-env.ts'
import { ManualTime } from '../../../helpers/waiting/manual-time.ts'

it('after a kill, no timer fires, connections are closed, and no handler is called', async () => {
  const time = new ManualTime()
  const heard: string[] = []
  const destroyed = vi.fn()
  let handlers: SocketHandlers | undefined
  const socket = { setHandlers: (given: SocketHandlers) => (handlers = given), destroy: destroyed } as unknown as Socket
  const world = nodeEnv()
  const { env, kill } = killableEnv({
    ...world,
    clock: time,
    timers: time,
    network: { ...world.network, connect: async () => socket },
  })

  env.timers.after(10, () => heard.push('early'))
  env.timers.after(1_000, () => heard.push('late'))
  const connection = await env.network.connect({ host: 'broker', port: 1 }, { timeoutMs: 1 })
  connection.setHandlers({
    data: () => heard.push('data'),
    drained: () => heard.push('drained'),
    closed: () => heard.push('closed'),
  })
  handlers?.data(new Uint8Array())
  await time.advance(100)
  kill()
  handlers?.data(new Uint8Array())
  handlers?.closed()
  await time.advance(10_000)

  expect(heard).toEqual(['data', 'early'])
  expect(destroyed).toHaveBeenCalledOnce()
})
