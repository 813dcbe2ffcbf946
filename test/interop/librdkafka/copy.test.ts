import { describe, expect, it } from 'vitest'
import { differencesOf, tortureCopy } from '../../helpers/checks/torture/copy.mjs'
import { generator } from '../../helpers/checks/torture/random.mjs'
import { pythonPath } from './python.ts'

/** `npm run torture:copy` is the long form, with twenty kills. */
describe('a transactional copy from one topic to another', () => {
  it('TXN-05, TXN-08, TXN-15: copies every record exactly once and in order, although it is killed three times, and a broker once', async () => {
    const said: string[] = []
    const say = (text: string) => said.push(text)
    const result = await tortureCopy({ python: pythonPath, kills: 3, killsPerBroker: 2, random: generator(20), say })
    expect(result.differences, said.join('\n')).toEqual([])
    expect(result).toMatchObject({ records: 900, brokerKills: 1 })
  })

  it('missing, duplicate and misplaced records are reported as differences', () => {
    expect(differencesOf(0, ['a', 'b'], ['a', 'b'])).toEqual([])
    expect(differencesOf(0, ['a', 'b'], ['a'])).toEqual(['partition 0, record 1: b was copied as undefined'])
    expect(differencesOf(0, ['a', 'b'], ['a', 'a', 'b'])).toHaveLength(2)
    expect(differencesOf(0, ['a', 'b'], ['b', 'a'])).toHaveLength(2)
  })
})
