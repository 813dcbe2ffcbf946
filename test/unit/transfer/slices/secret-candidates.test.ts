import { expect, it, onTestFinished } from 'vitest'
import { CandidateSearch } from '../../../../src-main/transfer/slices/secret-candidates.ts'

it('finds the same candidates before and after the search moves to a thread', async () => {
  const search = new CandidateSearch()
  onTestFinished(() => search.close())
  for (const fillerBytes of [10, 8_000_000, 10]) {
    const { ends, candidates } = await search.search([Buffer.alloc(fillerBytes, 'x'), Buffer.from('{"password":"hunter2"}')])
    expect(candidates).toEqual([[], [fillerBytes + 2]])
    expect(search.bytes.toString('latin1', ends[0], ends[1])).toBe('{"password":"hunter2"}')
  }
})
