import { describe, expect, it } from 'vitest'
import { runScenario } from './scenario.ts'

describe('a simulated cluster', () => {
  it('gives the same trace for the same seed, byte for byte, and a different one for another seed', async () => {
    const options = { cluster: { logLevel: 'debug' }, faultsMs: 3_000 } as const
    const one = await runScenario(4, options)
    const same = await runScenario(4, options)
    expect(one.violations).toEqual([])
    expect(one.trace.length).toBeGreaterThan(20)
    expect(same.trace.join('\n')).toBe(one.trace.join('\n'))
    const countsOf = ({ events, digest, virtualMs, acknowledged }: typeof one) => ({ events, digest, virtualMs, acknowledged })
    expect(countsOf(same)).toEqual(countsOf(one))
    const other = await runScenario(5, options)
    expect(other.digest).not.toBe(one.digest)
  })
})
