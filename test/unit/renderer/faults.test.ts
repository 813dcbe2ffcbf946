import { expect, it } from 'vitest'
import { validateFault } from '../../../broker-core/traffic/faults/validate-fault.ts'
import { faultKinds, kindOf, touchesOnlyClients } from '../../../broker-core/traffic/faults/fault.ts'
import {
  type FaultPeriod,
  selectVisibleBands,
  positionLabel,
  liveChartData,
} from '../../../src-renderer/common/faults/fault-bands.ts'
import {
  fillDraft,
  faultAsCommand,
  faultForms,
  draftToFault,
  formsFor,
} from '../../../src-renderer/features/faults/fault-forms.ts'
import { runShell } from '../../helpers/system/platform.ts'

const firstFaults = (isLocal: boolean) =>
  formsFor(isLocal).map(
    name =>
      validateFault(draftToFault(faultForms[name], fillDraft(faultForms[name], {}, { broker: '2', group: 'billing' }))).fault,
  )

it('has a form with valid defaults for every kind of fault', () => {
  expect(new Set(firstFaults(true).map(kindOf))).toEqual(new Set(faultKinds))
})

it('offers an external cluster exactly the faults that the proxy supports', () => {
  expect(firstFaults(false)).toEqual(firstFaults(true).filter(touchesOnlyClients))
})

it('writes a command in which a shell expands nothing', () => {
  const client = `-it's $HOME *`
  const command = faultAsCommand({ client, cut: [1, 3], silent: true }).replace(
    'brokerbench faults add',
    String.raw`printf '%s\n'`,
  )
  expect(String(runShell(command))).toBe(`--client=${client}\n--cut\n1,3\n--silent\n`)
})

it('keeps the lane of an active fault, however many faults have ended since', () => {
  const band = (id: number): FaultPeriod => ({ id, sentence: '', fromMs: id, toMs: id + 1, state: id === 0 ? 'on' : 'ended' })
  const bands = Array.from({ length: 10 }, (_, id) => band(id))
  expect(selectVisibleBands(bands, 20).map(({ id }) => id)).toEqual([0, 5, 6, 7, 8, 9])
})

it('leaves a gap where a fault delayed sampling', () => {
  const written = [0, 1_000, 20_000].map(atMs => ({ atMs, value: 7 }))
  const pause = { id: 1, fault: {}, sentence: '', startedAtMs: 1_500, hits: null, leftMs: 5_000, ended: null }
  const { flow } = liveChartData([pause], { written, read: [], behind: [] }, 20_000)
  expect(flow.written.map(({ value }) => value)).toEqual([7, 7, null, 7])
})

it.each([
  ['inside', 100, 400, 100],
  ['after', 100, 120, 120],
  ['before', 500, 520, 0],
])('positions the label %s its band', (_, leftPx, rightPx, left) => {
  expect(positionLabel(20, leftPx, rightPx, 600).left).toBe(left)
})
