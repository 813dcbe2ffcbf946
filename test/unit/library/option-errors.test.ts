import { expect, it } from 'vitest'
import { validateFirstPort, refuseOwnProperties, withOptionNames } from '../../../src-main/library/test-cluster/option-errors.ts'

it('accepts a port if the ports of all brokers are valid', () => {
  expect([validateFirstPort({}), validateFirstPort({ port: 65_533, brokers: 3 })]).toEqual([0, 65_533])
  for (const port of [65_534, -1, 1.5, '9092' as unknown as number])
    expect(() => validateFirstPort({ port, brokers: 3 })).toThrow('port must be a whole number from 0 to 65533')
})

it('names the options of startCluster instead of flags', () => {
  expect(() => refuseOwnProperties({ properties: { listeners: 'PLAINTEXT://:9092' } })).toThrow(
    /^properties cannot contain listeners.* use the option port$/,
  )
  expect(() => refuseOwnProperties({ properties: { 'num.partitions': 3 } })).not.toThrow()
  expect(withOptionNames(new Error('--override num.partitions: no number')).message).toBe(
    "properties['num.partitions']: no number",
  )
})
