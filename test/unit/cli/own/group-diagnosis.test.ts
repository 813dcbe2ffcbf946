import { expect, it, vi } from 'vitest'
import type { ClusterApi } from '../../../../src-main/cli/connection/command-workbench.ts'
import { groupLag } from '../../../../src-main/cli/mcp/mcp-groups.ts'
import { waitForDiagnosis } from '../../../../src-main/cli/own/group-diagnosis.ts'
import { diagnoseGroup } from '../../../../src-main/monitoring/diagnosis/groups/diagnose-group.ts'
import { reading } from '../../monitoring/diagnosis/group-samples.ts'

it.each([true, false])('waits for the consume rate only if asked to: %s', async waitsForCommit => {
  const first = diagnoseGroup({ detail: reading(0, [[0, 500, 'a']]) })
  const read = vi.fn(async () => ({ ...first, readPerSecond: 4 }) as typeof first).mockResolvedValueOnce(first)
  const diagnosis = await waitForDiagnosis(read, first, { waitsForCommit })
  expect(diagnosis?.readPerSecond).toBe(waitsForCommit ? 4 : null)
})

it('gives group_lag the lag that its reason quotes, although records have arrived in between', async () => {
  const diagnosis = diagnoseGroup({ detail: reading(1, [[0, 9, null]]) })
  const call = async (name: string) => (name === 'groups.detail' ? reading(0, [[0, 6, null]]) : diagnosis)
  const { about } = await groupLag.run({ group: 'g' }, { call } as unknown as ClusterApi)
  expect(about).toMatchObject({ lag: 9, reason: expect.stringContaining('9 records') })
})
