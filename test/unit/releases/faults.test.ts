import { expect, it } from 'vitest'
import { validateFault } from '../../../broker-core/traffic/faults/validate-fault.ts'
import { releases } from '../../helpers/releases/frozen.ts'

it.for(releases().filter(it => it['fault-errors'] !== undefined))('accepts every error fault that $name accepted', release => {
  const faults = Object.entries(release['fault-errors'] ?? {}).flatMap(([api, { plain, applied }]) => [
    ...plain.map(error => ({ api, error })),
    ...applied.map(error => ({ api, error, applied: true })),
  ])
  expect(faults.length).toBeGreaterThan(400)
  for (const fault of faults) expect(() => validateFault(fault), JSON.stringify(fault)).not.toThrow()
})
