import { createServer } from 'node:net'
import { networkInterfaces } from 'node:os'
import type { TestContext } from 'vitest'
import { bindServer } from '../../../broker-core/kafka/env/node/network/listen.ts'
import { freePorts } from './free-ports.ts'

export function requireIpv6(context: TestContext): void {
  const hasIpv6 = Object.values(networkInterfaces()).some(all => all?.some(({ address }) => address === '::1'))
  if (!hasIpv6) context.skip('this machine has no ::1')
}

/** Returns a port that is free on 127.0.0.1, and in use on `::1` until the test ends. */
export async function occupyIpv6Port(context: TestContext): Promise<number> {
  requireIpv6(context)
  const [port = 0] = await freePorts(1)
  const other = createServer()
  context.onTestFinished(() => void other.close())
  return await bindServer(other, '::1', port)
}
