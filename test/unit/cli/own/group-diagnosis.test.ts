import { expect, it, vi } from 'vitest'
import { waitForDiagnosis } from '../../../../src-main/cli/own/group-diagnosis.ts'
import { diagnoseGroup } from '../../../../src-main/monitoring/diagnosis/groups/diagnose-group.ts'
import { reading } from '../../monitoring/diagnosis/group-samples.ts'

it.each([true, false])('waits for the consume rate only if asked to: %s', async waitsForCommit => {
  const first = diagnoseGroup({ detail: reading(0, [[0, 500, 'a']]) })
  const read = vi.fn(async () => ({ ...first, readPerSecond: 4 }) as typeof first).mockResolvedValueOnce(first)
  const diagnosis = await waitForDiagnosis(read, first, { waitsForCommit })
  expect(diagnosis?.readPerSecond).toBe(waitsForCommit ? 4 : null)
})
