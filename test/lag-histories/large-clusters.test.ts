import { expect, it } from 'vitest'
import { checkAgainstModel } from '../helpers/checks/lag-history-model.ts'

it.each([
  { groupCount: 1_000, days: 3, hoursPerNight: 2 },
  { groupCount: 15_000, days: 2, hoursPerNight: 0.5 },
])('the lag history of $groupCount groups agrees with a model, and a group has the same history as alone', async size => {
  const days = { ...size, seed: 2, pollMs: 15_000 }
  expect(await checkAgainstModel(days)).toEqual(await checkAgainstModel({ ...days, groupCount: 3 }))
})
