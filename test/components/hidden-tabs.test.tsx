import { screen } from '@testing-library/react'
import { useState } from 'react'
import { expect, it } from 'vitest'
import { ActiveTab } from '../../src-renderer/bridge/active.ts'
import { useTopicNames } from '../../src-renderer/bridge/use-topics.ts'
import { useNow } from '../../src-renderer/widgets/display/states.tsx'
import { renderComponent } from './harness/render.tsx'
import { listTopics } from './harness/topics.ts'

const Content = ({ name }: { readonly name: string }) => <p>{`${name}: ${useTopicNames('local').join(' ')} at ${useNow(50)}`}</p>

const readTime = (element: HTMLElement): number => Number(element.textContent.split(' ').at(-1))

function Tabs() {
  const [isActive, setActive] = useState(true)
  return (
    <>
      <button type="button" onClick={() => setActive(!isActive)} />
      <Content name="shell" />
      <ActiveTab value={isActive}>
        <Content name="tab" />
      </ActiveTab>
    </>
  )
}

it('updates neither the topics nor the time of a hidden tab, and both as soon as it is shown', async () => {
  const { bridge, user } = await renderComponent(<Tabs />, { 'topics.watch': [listTopics('orders')] })
  const tab = await screen.findByText(/^tab: orders at/)
  await user.click(screen.getByRole('button'))
  const whenHidden = tab.textContent
  await bridge.emit('topics.watch', listTopics('payments'))
  const shell = await screen.findByText(/^shell: orders payments at/)
  const shellMs = readTime(shell)
  expect(tab.textContent).toBe(whenHidden)
  await user.click(screen.getByRole('button'))
  expect(tab.textContent).toMatch(/^tab: orders payments at/)
  expect(readTime(tab)).toBeGreaterThanOrEqual(shellMs)
})
