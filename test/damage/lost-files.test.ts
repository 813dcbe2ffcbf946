import { describe, it } from 'vitest'
import { checkDamage, damageNames } from '../helpers/clusters/damaged-cluster.ts'

// Which broker registers last, and which one leads, differs with its id. `integration/lost-files.test.ts` runs a part of this table.
describe.each(['stop', 'kill'] as const)('after a %s', ending => {
  describe.each([1, 2, 3])('broker %i', brokerId => {
    it.each(damageNames)('loses %s', name => checkDamage(name, brokerId, ending))
  })
})
