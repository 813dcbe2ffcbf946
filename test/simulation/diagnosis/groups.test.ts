import { describe, it } from 'vitest'
import { Stage } from './group-stage.ts'
import { healthy } from './healthy-groups.ts'
import { troubled } from './troubled-groups.ts'

describe.each([
  ['nothing is found in a group that', healthy],
  ['one true alarm when', troubled],
])('%s', (_, situations) => {
  for (const situation of situations) it(situation.name, () => new Stage(situation).run())
})
