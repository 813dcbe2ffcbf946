import { screen } from '@testing-library/react'
import { expect, it } from 'vitest'
import { TransactionsView } from '../../src-renderer/features/transactions/transactions-view.tsx'
import { renderComponent } from './harness/render.tsx'

it.each([
  ['all is well if nothing is blocked', [], 'good'],
  ['warns if some data could not be loaded', ['broker 2 did not respond'], 'warn'],
])('the headline of transactions: %s', async (_, missing, tone) => {
  const list = { asOfMs: 1, transactions: [], held: [], missing }
  await renderComponent(
    <TransactionsView connection="local" list={list} blockers={[]} choice={null} onChoose={() => {}} onAbort={() => {}}>
      {null}
    </TransactionsView>,
    { 'transactions.steps': [] },
  )
  expect(screen.getByRole('heading', { level: 1 }).dataset['tone']).toBe(tone)
})
