import { useState } from 'react'
import type { InputOf } from '../../../src-main/contract/contract.ts'
import type { WriteVerdict } from '../../../src-main/contract/views/records.ts'
import { bridge } from '../../bridge/bridge.ts'
import { useCall } from '../../bridge/use-call.ts'
import { useDebounced } from '../../widgets/use-debounced.ts'

type CheckInput = InputOf<'records.checkWrite'>

const debounceMs = 400
/** Longer records are checked only when they are sent. */
const charsMax = 262_144

function listMessages(verdict: WriteVerdict | undefined): string[] {
  if (verdict === undefined) return []
  const warnings = verdict.warnings.map(warning => warning.text)
  return verdict.problem === null ? warnings : [verdict.problem, ...warnings]
}

interface WriteCheck {
  readonly verdict: WriteVerdict | undefined
  /** Checks the record again before it is sent. Resolves to false if there is a problem or warning that the user has not seen. */
  readonly confirm: (sent: CheckInput) => Promise<boolean>
  /** Hides the verdict until the next one arrives. */
  readonly forget: () => void
}

/** Checks the record while it is being typed. */
export function useWriteCheck(input: CheckInput | null): WriteCheck {
  const isShort = (input?.key?.text.length ?? 0) + (input?.value?.text.length ?? 0) <= charsMax
  const { data } = useCall('records.checkWrite', useDebounced(isShort ? input : null, debounceMs))
  // The last verdict stays while the next one loads, to avoid flicker.
  const [state, setState] = useState<{ readonly loaded?: WriteVerdict; readonly shown?: WriteVerdict }>({})
  if (data !== undefined && data !== state.loaded) setState({ loaded: data, shown: data })
  const verdict = input === null ? undefined : state.shown
  const confirm = async (sent: CheckInput): Promise<boolean> => {
    // If the check fails, the write enforces the rules by itself and reports the cause.
    const found = await bridge.call('records.checkWrite', sent).catch(() => undefined)
    if (found !== undefined) setState(before => ({ ...before, shown: found }))
    return listMessages(found).every(text => listMessages(verdict).includes(text))
  }
  return { verdict, confirm, forget: () => setState(({ loaded }) => (loaded === undefined ? {} : { loaded })) }
}
