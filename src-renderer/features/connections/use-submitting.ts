import { useEffect, useRef } from 'react'
import { useAction } from '../../widgets/use-action.ts'
import { type Draft, testOf } from './draft.ts'
import type { ConnectionTest } from './use-test.ts'

/** A cluster that does not answer must not hold up adding its connection. */
const offerWithinMs = 3_000
const noAnswerInTime = () => new Promise<undefined>(resolve => setTimeout(() => resolve(undefined), offerWithinMs))

/** The first attempt to add a connection tests it, and stops at an offer. Whatever else the test finds, the connection is saved. */
export function useSubmitting(test: ConnectionTest, isNew: boolean, save: (draft: Draft) => Promise<unknown>) {
  const isOpen = useRef(false)
  useEffect(() => {
    isOpen.current = true
    return () => {
      isOpen.current = false
    }
  }, [])
  return useAction(async (draft: Draft) => {
    const isUntested = isNew && test.steps === undefined
    const steps = isUntested ? await Promise.race([test.run(testOf(draft, null)), noAnswerInTime()]) : undefined
    if (isOpen.current && !steps?.some(step => step.offer !== undefined)) await save(draft)
  })
}
