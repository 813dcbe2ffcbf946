import { screen } from '@testing-library/react'
import { expect, it, vi } from 'vitest'
import type { Failure } from '../../src-main/contract/failure.ts'
import { EditConnectionContext, FailureState, RetryableFailure, StaleBanner } from '../../src-renderer/widgets/display/states.tsx'
import { renderComponent } from './harness/render.tsx'
import { press } from './harness/steps.ts'

it.each<[Omit<Failure, 'message'>, boolean]>([
  [{ code: 'UNREACHABLE' }, true],
  [{ code: 'UNREACHABLE', reason: 'RECORDS_REJECTED' }, true],
  [{ code: 'BROKER', kafkaError: 'TOPIC_AUTHORIZATION_FAILED', retriable: false }, true],
  [{ code: 'REFUSED', reason: 'DISK_FULL' }, true],
  [{ code: 'REFUSED', reason: 'RECORDS_REJECTED' }, false],
  [{ code: 'BROKER', kafkaError: 'POLICY_VIOLATION' }, false],
  [{ code: 'BAD_INPUT' }, false],
  [{ code: 'READ_ONLY' }, false],
])('offers Retry for %j: %s', async (cause, isOffered) => {
  const props = { failure: { ...cause, message: 'failed' }, onRetry: () => undefined }
  const states = (
    <>
      <FailureState {...props} />
      <RetryableFailure {...props} />
      <StaleBanner {...props} asOfMs={0} />
    </>
  )
  await renderComponent(states, {})
  expect(screen.queryAllByRole('button', { name: 'Retry' })).toHaveLength(isOffered ? 3 : 0)
})

it('offers the connection’s form instead, if it lacks a registry', async () => {
  const edit = vi.fn<() => void>()
  const state = (
    <EditConnectionContext value={edit}>
      <FailureState
        failure={{ code: 'REFUSED', reason: 'REGISTRY_REQUIRED', message: 'no registry' }}
        onRetry={() => undefined}
      />
    </EditConnectionContext>
  )
  const { user } = await renderComponent(state, {})
  expect(screen.queryByRole('button', { name: 'Retry' })).toBeNull()
  await press(user, 'Edit connection')
  expect(edit).toHaveBeenCalledOnce()
})
