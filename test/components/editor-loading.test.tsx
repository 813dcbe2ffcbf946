import { act, renderHook, waitFor } from '@testing-library/react'
import { expect, it, onTestFinished, vi } from 'vitest'
import { useMonacoPreload } from '../../src-renderer/editor/monaco.ts'

it('preloads the editor only after the rows have been painted', async () => {
  const waitForFrame = vi.spyOn(globalThis, 'requestAnimationFrame')
  onTestFinished(() => waitForFrame.mockRestore())
  const { result, rerender, unmount } = renderHook(useMonacoPreload, { initialProps: false })
  onTestFinished(unmount)
  act(result.current)
  expect(waitForFrame).not.toHaveBeenCalled()
  rerender(true)
  await waitFor(() => expect(waitForFrame).toHaveBeenCalledOnce())
})
