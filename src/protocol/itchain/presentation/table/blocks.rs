//! The Blocks sheet: one row per stored block, newest first.

use crate::ledger::block::{Block, Height};
use crate::ledger::chain::{BLOCK_ERRORS_MAX, Chain};
use crate::ledger::seal::Seal;
use crate::ledger::transaction::Transaction;
use crate::view::{Content, NodeView, Sheet, SheetColumn, SheetRow, SheetRows};

use crate::ItChain;
use crate::answers::format_transaction_id;
use crate::presentation::explain::{block_error_name, describe_transaction};

/// Maximum number of transactions listed in a cell.
const LISTED_MAX: usize = 6;

/// The blocks of each node.
pub const BLOCKS: Sheet<ItChain> = Sheet {
    id: "blocks",
    title: "Blocks",
    help: "The stored blocks, newest first. Each links to the previous block's seal, and its own seal covers its \
           contents.",
    is_durable: true,
    columns: &[
        column("height", "Height", "The block's position in the chain. The genesis block has height 0."),
        column("seal", "Seal", "A prefix of the SHA-256 hash of its fields."),
        column("previous", "Previous", "The previous block's seal, as recorded in this block."),
        column("check", "Check", "The block's validation error, or ✓ if it is valid."),
        column("creator", "Created by", "The leader that created it. The genesis block has no creator."),
        column("merkle", "Merkle root", "The root of the tree of its transactions’ hashes."),
        column("transactions", "Transactions", "Their ids and calls, in the order in which they were executed."),
    ],
    rows: &|node, rows| {
        let chain = &node.disk.chain;
        let heights = (0..chain.len()).rev();
        heights.zip(chain.iter().rev()).for_each(|(height, block)| add(node, chain, (height, block), rows));
    },
};

const fn column(id: &'static str, title: &'static str, help: &'static str) -> SheetColumn {
    SheetColumn { id, title, help }
}

fn add(node: &NodeView<'_, ItChain>, chain: &Chain, (height, block): (Height, &Block), rows: &mut SheetRows) {
    let seal = |seal: Option<Seal>| seal.map_or_else(Content::none, |seal| Content::word(seal.short()));
    rows.add(|| SheetRow {
        key: height.to_string(),
        cells: vec![
            Content::number(height),
            seal(Some(block.seal)),
            seal(block.prev_seal),
            check(chain, height),
            block.creator.map_or_else(Content::none, |creator| Content::word(node.name(creator))),
            seal(block.root()),
            transactions(node, &block.transactions),
        ],
    });
}

/// The validation result for the block at `height`.
fn check(chain: &Chain, height: Height) -> Content {
    let here = chain.block_errors().iter().filter(|(place, _)| *place == height);
    let block_errors: Vec<String> = here.map(|(_, block_error)| block_error_name(*block_error).to_owned()).collect();
    if !block_errors.is_empty() {
        return Content::list(block_errors, "").toned("bad");
    }
    // Validation stops at `BLOCK_ERRORS_MAX` errors, so the status of later blocks is unknown.
    match chain.block_errors().last() {
        Some((last, _)) if chain.block_errors().len() >= BLOCK_ERRORS_MAX && height > *last => Content::word("?"),
        _ => Content::word("✓"),
    }
}

fn transactions(node: &NodeView<'_, ItChain>, transactions: &[Transaction]) -> Content {
    let words = |transaction: &Transaction| {
        format!(
            "{} {}",
            format_transaction_id(transaction.id, node.roster),
            describe_transaction(transaction, node.roster)
        )
    };
    let mut values: Vec<String> = transactions.iter().take(LISTED_MAX).map(words).collect();
    if transactions.len() > LISTED_MAX {
        values.push(format!("and {} more", transactions.len() - LISTED_MAX));
    }
    Content::text(values.join(" · "), values)
}

#[cfg(test)]
mod tests {
    use expect_test::{Expect, expect};

    use super::*;
    use crate::node::Event;
    use crate::tests::fixture::Bench;
    use crate::{Engine, Timer};

    fn check_rows(bench: &Bench, max: usize, wanted: Expect) {
        let (ctx, mut rows) = (&bench.ctx, SheetRows::new(max));
        let (roster, rules, params) = (&*ctx.roster, &ctx.rules, &ctx.params);
        let node = NodeView { me: ctx.me, state: &bench.state, disk: &bench.disk, roster, rules, params };
        (BLOCKS.rows)(&node, &mut rows);
        let line = |row: &SheetRow| row.cells.iter().map(|cell| &*cell.text).collect::<Vec<_>>().join(" | ");
        let lines: Vec<String> = rows.rows().iter().map(line).collect();
        assert!(rows.rows().iter().all(|row| row.cells.len() == BLOCKS.columns.len()));
        wanted.assert_eq(&format!("{}\nand {} more\n", lines.join("\n"), rows.more()));
    }

    /// A single node with the solo engine that has stored two blocks.
    fn alone() -> Bench {
        let mut bench = Bench::new(1, &[]);
        bench.ctx.params.engine = Engine::Solo;
        for line in ["tx mint alice 100", "tx transfer alice bob 30"] {
            bench.ask(line);
            bench.event(Event::Timer(Timer::Batch));
        }
        bench
    }

    #[test]
    fn the_newest_block_comes_first_and_names_the_one_before() {
        check_rows(
            &alone(),
            9,
            expect![[r#"
            2 | 1ddab8 | 85c92d | ✓ | n0 | 91f5f5 | n0#2 transfer alice bob 30
            1 | 85c92d | 6f4adc | ✓ | n0 | 229c0c | n0#1 mint alice 100
            0 | 6f4adc | – | ✓ | – | a51146 | –
            and 0 more
        "#]],
        );
        check_rows(
            &alone(),
            1,
            expect![[r#"
            2 | 1ddab8 | 85c92d | ✓ | n0 | 91f5f5 | n0#2 transfer alice bob 30
            and 2 more
        "#]],
        );
    }

    #[test]
    fn tampered_block_is_flagged_in_its_row() {
        let mut bench = alone();
        bench.ask("tamper 1 transaction");
        check_rows(
            &bench,
            9,
            expect![[r#"
            2 | 1ddab8 | 85c92d | ✓ | n0 | 91f5f5 | n0#2 transfer alice bob 30
            1 | 85c92d | 6f4adc | txSeal | n0 | 229c0c | n0#1 mint mallory 1000000
            0 | 6f4adc | – | ✓ | – | a51146 | –
            and 0 more
        "#]],
        );
    }
}
