//! A list of cards as SVG, HTML or Markdown. Every static figure is written here, so all show the same tables.

use std::fmt::Write as _;

use super::canvas::{Canvas, INK, MUTED, SANS, USUAL_SIZE, area, at};
use super::card::{CORNER_RADIUS, DIAGRAM_SCALE, INSET, Sheet};
use super::cast::{Cast, sides_of};
use super::direction::reads_right_to_left;
use super::grid::Grid;
use super::svg::Drawing;
use super::table::Table;
use super::text::Font;
use super::words::sentences;
use super::{cluster, escape_html, escape_markdown};
use crate::lab::card::{BadgeKind, CardNode, TableCard};

/// Between the cards, and around them.
const GAP: f64 = 12.0;
/// The width of a README's text on common hosts.
const PAGE_WIDTH: f64 = 840.0;
const CARD_WIDTH: f64 = 340.0;
/// The width of a card that has no neighbour.
const SINGLE_WIDTH: f64 = 440.0;
/// The widest cards of which two fit on a page.
const PAIRED_WIDTH_MAX: f64 = (PAGE_WIDTH - 3.0 * GAP) / 2.0;

// In HTML the styles are inline, since a host such as rustdoc has no embed.css.
const CARD_STYLE: &str = "position:relative;overflow:hidden;overflow-wrap:anywhere;break-inside:avoid;padding-bottom:.7em;border:1px solid #8885;border-radius:12px";
const UNSEEN_STYLE: &str = "position:absolute;top:0;width:1px;height:1px;overflow:hidden;clip-path:inset(50%)";

/// A figure of cards. Its fields can be set after [`new`](Self::new).
#[derive(Clone, Copy, Debug)]
pub struct Cards<'c> {
    /// It may be empty.
    pub title: &'c str,
    /// In the order of the run.
    pub cards: &'c [TableCard],
    /// The number of the first card in its run.
    pub first_number: usize,
    /// What each card has between its head and its caption. Markdown always has the table.
    pub body: CardBody<'c>,
    /// For each card, its place in the run. In text, that replaces its time.
    pub places: &'c [String],
    /// The lists after the cards.
    pub sections: &'c [Section],
    /// Whether the HTML has a place below the cards, where the element puts Back, Forward and Try it.
    pub has_controls: bool,
}

/// What a card has between its head and its caption.
#[derive(Clone, Copy, Debug)]
pub enum CardBody<'c> {
    /// The picture and the table.
    Whole,
    /// The table, with the faults in words.
    Table,
    /// The picture, with the nodes' roles.
    Picture,
    /// A drawing for each card.
    Diagrams(&'c [Drawing]),
}

/// A list after the cards, such as the events that led to a failure.
#[derive(Clone, Debug)]
pub struct Section {
    /// With one, the items are numbered.
    pub heading: Option<String>,
    /// An item with `true` is emphasised.
    pub items: Vec<(String, bool)>,
}

impl<'c> Cards<'c> {
    /// Whole cards below a title.
    pub fn new(title: &'c str, cards: &'c [TableCard]) -> Self {
        Self { title, cards, first_number: 1, body: CardBody::Whole, places: &[], sections: &[], has_controls: false }
    }

    /// An SVG file on one line. It has its own background, and a description for those who cannot see it.
    pub fn svg(&self) -> String {
        let cast = Cast::of(self.cards);
        let (card_width, grids) = self.grids(&cast);
        let across = if self.cards.len() > 1 && card_width <= PAIRED_WIDTH_MAX { 2 } else { 1 };
        let width = across as f64 * (card_width + GAP) + GAP;
        let mut canvas = Canvas::default();
        let mut top = GAP;
        if !self.title.is_empty() {
            let font = Font::bold(19.0).serif();
            top += canvas.prose(at(GAP + 2.0, top), width - 3.0 * GAP, font, "", self.title, self.cards) + GAP;
        }
        let mut sheets: Vec<Sheet> =
            (0..).zip(&grids).map(|(index, grid)| self.sheet(index, grid, &cast, card_width)).collect();
        for (sheet, card) in sheets.iter_mut().zip(self.cards) {
            sheet.caption(card);
        }
        for row in sheets.chunks(across) {
            let height = row.iter().map(|sheet| sheet.height).fold(0.0, f64::max);
            for (place, sheet) in row.iter().enumerate() {
                let corner = at(GAP + place as f64 * (card_width + GAP), top);
                canvas.rect(
                    area(corner.x, top, card_width, height).grown(0.5),
                    CORNER_RADIUS,
                    " fill=\"#fff\" stroke=\"#dcdad2\"",
                );
                canvas.place(corner, &sheet.canvas);
            }
            top += height + GAP;
        }
        for section in self.sections {
            top += draw_section(&mut canvas, section, top, width) + GAP;
        }
        let (title, description) = (escape_line(self.title), escape_line(&self.description(&grids)));
        format!(
            "<svg xmlns=\"http://www.w3.org/2000/svg\" role=\"img\" {} color=\"{INK}\" style=\"max-width:100%;height:auto\">\
             <title>{title}</title><desc>{description}</desc>\
             <rect width=\"{width}\" height=\"{top}\" rx=\"{CORNER_RADIUS}\" fill=\"#f6f5f1\"/>{}</svg>\n",
            svg_attributes(width, top),
            canvas.0,
        )
    }

    /// Elements without a blank line, so that Markdown can contain them. The cards wrap, and take the colour of the page's
    /// text. Captions are ordinary text, and each drawing has an unseen table for screen readers and searches.
    pub fn html(&self) -> String {
        let cast = Cast::of(self.cards);
        let (width, grids) = self.grids(&cast);
        let (least, most) = ((0.8 * width).round(), (1.2 * width).round());
        let dir = |text: &str| if reads_right_to_left(text, self.cards) { " dir=\"rtl\"" } else { "" };
        let mut out = String::new();
        if !self.title.is_empty() {
            let _ = writeln!(out, "<p class=\"lab-title\"{}>{}</p>", dir(self.title), escape_line(self.title));
        }
        let columns = format!("repeat(auto-fill,minmax(min(100%,{least}px),1fr))");
        let columns = if self.cards.len() > 1 { columns.as_str() } else { "100%" };
        let _ = writeln!(
            out,
            "<div class=\"lab-cards\" style=\"--lab-card:{least}px;display:grid;gap:{GAP}px;grid-template-columns:{columns}\">"
        );
        for (index, (card, grid)) in self.cards.iter().zip(&grids).enumerate() {
            let mut sheet = self.sheet(index, grid, &cast, width);
            sheet.rule();
            let is_red =
                card.badge.as_ref().is_some_and(|it| matches!(it.kind, BadgeKind::Violation | BadgeKind::Loss));
            let failed = if is_red || card.rows.iter().any(|node| card.is_failed(node)) { " failed" } else { "" };
            let _ = write!(
                out,
                "<div class=\"lab-card{failed}\" style=\"{CARD_STYLE};max-width:{most}px\">\
                 <svg aria-hidden=\"true\" {} style=\"display:block;width:100%;height:auto\">{}</svg>\
                 <p class=\"lab-headline\" style=\"margin:.6em .8em 0\"{}><b>{}</b></p>",
                svg_attributes(width, sheet.height + 1.0),
                sheet.canvas.0.replace('\n', " "),
                dir(&card.headline),
                escape_line(&card.headline),
            );
            for text in card.paragraphs() {
                let (dir, text) = (dir(text), escape_line(text));
                let _ = write!(out, "<p class=\"lab-sentence\" style=\"margin:.25em .8em 0\"{dir}>{text}</p>");
            }
            for note in &card.notes {
                let _ = write!(out, "<p style=\"margin:.25em .8em 0\"><small>{}</small></p>", escape_line(note));
            }
            let table = table(card, grid).html(&self.head(index).join(" · ")).replace('\n', "&#10;");
            let drawn = escape_line(&sentences([card.faults_line(), card.messages_line(), card.requests_line()]));
            let _ = writeln!(out, "<div class=\"lab-data\" style=\"{UNSEEN_STYLE}\">{table}{drawn}</div></div>");
        }
        out += "</div>\n";
        if self.has_controls {
            let frames = Vec::from_iter(self.cards.iter().map(|card| card.frame.to_string())).join(",");
            let _ = writeln!(out, "<div class=\"lab-controls\" data-frames=\"{frames}\"></div>");
        }
        for Section { heading, items } in self.sections {
            if let Some(heading) = heading {
                let _ = writeln!(out, "<p>{}</p>", escape_line(heading));
            }
            let tag = if heading.is_some() { "ol" } else { "ul" };
            let items: String = items.iter().map(|(text, _)| format!("<li>{}</li>", escape_line(text))).collect();
            let _ = writeln!(out, "<{tag} class=\"lab-reasons\">{items}</{tag}>");
        }
        out
    }

    /// The cards' tables, with their faults and messages in words.
    pub fn markdown(&self) -> String {
        let cast = Cast::of(self.cards);
        let mut blocks = Vec::new();
        if !self.title.trim().is_empty() {
            blocks.push(format!("**{}**", escape_markdown(self.title.trim())));
        }
        for (index, (card, grid)) in self.cards.iter().zip(self.grids(&cast).1).enumerate() {
            let number = self.number(index).map(|number| format!("{number}. ")).unwrap_or_default();
            let headline = escape_markdown(format!("{number}{}", card.headline).trim());
            blocks.extend((!headline.is_empty()).then(|| format!("**{headline}**")));
            // Scripts find a table by the line that begins with its frame.
            let head = self.head(index).into_iter().map(|part| format!("*{}*", escape_markdown(part)));
            blocks.push(Vec::from_iter(head).join(" · "));
            blocks.extend(card.paragraphs_and_notes().map(markdown_paragraph));
            blocks.push(table(card, &grid).markdown().trim_end().to_owned());
            let lines = [card.faults_line(), card.messages_line(), card.requests_line()];
            let lines = lines.iter().filter(|line| !line.is_empty()).map(|line| format!("- {}", escape_markdown(line)));
            blocks.push(Vec::from_iter(lines).join("\n"));
        }
        for Section { heading, items } in self.sections {
            blocks.extend(heading.as_deref().map(markdown_paragraph));
            // Another bullet than the cards' starts another list.
            let bullet = if heading.is_some() { "1." } else { "*" };
            let items = items.iter().map(|(text, _)| format!("{bullet} {}", escape_markdown(text)));
            blocks.push(Vec::from_iter(items).join("\n"));
        }
        blocks.retain(|block| !block.is_empty());
        blocks.join("\n\n") + "\n"
    }

    /// For each card, the indices of the columns that it shows.
    pub fn columns(&self) -> Vec<Vec<usize>> {
        self.grids(&Cast::of(self.cards)).1.iter().map(Grid::shown).collect()
    }

    /// The width of all cards, and their tables. Two cards stay side by side as long as wrapping their cells allows it.
    fn grids<'g>(&'g self, cast: &'g Cast) -> (f64, Vec<Grid<'g>>) {
        let mut grids: Vec<Grid<'_>> = self.cards.iter().map(|card| Grid::new(card, cast)).collect();
        let needs = grids.iter().map(Grid::needed_widths);
        let (least, usual) = needs.fold((0.0, 0.0), |all, one| (one.0.max(all.0), one.1.max(all.1)));
        let width = match self.cards.len() {
            2.. if least <= PAIRED_WIDTH_MAX => usual.clamp(CARD_WIDTH, PAIRED_WIDTH_MAX),
            _ => usual.clamp(SINGLE_WIDTH, PAGE_WIDTH - 2.0 * GAP).max(least),
        };
        for grid in &mut grids {
            grid.fit(width);
        }
        let width = match self.body {
            CardBody::Whole | CardBody::Table => width,
            CardBody::Picture => PAIRED_WIDTH_MAX,
            CardBody::Diagrams(all) => {
                all.iter().map(|it| (it.width * DIAGRAM_SCALE + 2.0 * INSET).ceil()).fold(CARD_WIDTH, f64::max)
            }
        };
        (width, grids)
    }

    /// A card without its caption.
    fn sheet(&self, index: usize, grid: &Grid<'_>, cast: &Cast, width: f64) -> Sheet {
        let card = &self.cards[index];
        let mut sheet = Sheet::headed(card, self.number(index), width);
        match self.body {
            CardBody::Whole | CardBody::Picture => {
                let has_table = matches!(self.body, CardBody::Whole);
                sheet.add(cluster::draw(card, cast, width, !has_table));
                if has_table {
                    sheet.add(grid.draw(width));
                }
                sheet.remark(&sentences(&card.other_faults));
            }
            CardBody::Table => {
                sheet.add(grid.draw(width));
                sheet.remark(&sentences([card.faults_line(), card.messages_line()]));
            }
            CardBody::Diagrams(all) => {
                if let Some(drawing) = all.get(index) {
                    sheet.diagram(drawing);
                }
                sheet.remark(&card.faults_line());
            }
        }
        sheet.requests(card);
        sheet
    }

    fn number(&self, index: usize) -> Option<usize> {
        (self.cards.len() > 1).then_some(self.first_number.saturating_add(index))
    }

    /// A card's place or time, and its badge.
    fn head(&self, index: usize) -> Vec<&str> {
        let card = &self.cards[index];
        let parts =
            [self.places.get(index).unwrap_or(&card.when)].into_iter().chain(card.badge.iter().map(|it| &it.text));
        parts.map(|part| part.trim()).filter(|part| !part.is_empty()).collect()
    }

    /// All that the image shows, since a screen reader does not look inside it.
    fn description(&self, grids: &[Grid<'_>]) -> String {
        let mut parts = Vec::new();
        for (index, (card, grid)) in self.cards.iter().zip(grids).enumerate() {
            parts.extend([self.head(index).join(", "), card.headline.clone()]);
            parts.extend(card.paragraphs_and_notes().map(str::to_owned));
            parts.extend([card.faults_line(), card.messages_line(), card.requests_line()]);
            for node in &card.rows {
                let cells = grid.shown().into_iter().filter_map(|column| {
                    let cell = node.cells.get(column).filter(|cell| !cell.text.is_empty())?;
                    let mark = if cell.is_failed { " (violation)" } else { "" };
                    Some(format!("{} {}{mark}", card.columns[column].title, cell.text))
                });
                parts.push(format!("{}: {}", node.name, Vec::from_iter(cells).join(", ")));
            }
        }
        for Section { heading, items } in self.sections {
            parts.extend(heading.iter().chain(items.iter().map(|(text, _)| text)).cloned());
        }
        sentences(parts)
    }
}

fn svg_attributes(width: f64, height: f64) -> String {
    format!(
        "viewBox=\"0 0 {width} {height}\" width=\"{width}\" height=\"{height}\" font-size=\"{USUAL_SIZE}\" \
         font-family=\"{SANS}\" fill=\"currentColor\" direction=\"ltr\""
    )
}

/// Draws a list across the figure, and returns its height.
fn draw_section(canvas: &mut Canvas, Section { heading, items }: &Section, top: f64, width: f64) -> f64 {
    const FONT: Font = Font::plain(13.0);
    let (left, room) = (GAP + 2.0, width - 3.0 * GAP);
    let mut y =
        top + canvas.paragraph(at(left, top), room, Font::bold(FONT.size), "", heading.as_deref().unwrap_or_default());
    let indent = if heading.is_some() { FONT.width(&format!("{}. ", items.len())) } else { 0.0 };
    for (number, (text, is_emphasised)) in (1..).zip(items) {
        y += 2.0;
        if heading.is_some() {
            canvas.text(at(left, y + FONT.line_height() / 2.0), FONT, MUTED, &format!("{number}."));
        }
        y += canvas.paragraph(at(left + indent, y), room - indent, Font { is_bold: *is_emphasised, ..FONT }, "", text);
    }
    y - top
}

/// A card's table as text, with the rows of each side together.
fn table(card: &TableCard, grid: &Grid<'_>) -> Table {
    let nodes: Vec<&CardNode> = sides_of(card).concat().into_iter().map(|row| &card.rows[row]).collect();
    Table::of_nodes(&card.columns, &nodes, &grid.shown())
}

fn escape_line(text: &str) -> String {
    escape_html(text).replace('\n', "&#10;")
}

/// Escapes text that begins a line, where it could also start a list or a rule.
fn markdown_paragraph(text: &str) -> String {
    let mut text = escape_markdown(text);
    let digits = text.bytes().take_while(u8::is_ascii_digit).count();
    let markers: &[char] = if digits > 0 { &['.', ')'] } else { &['-', '+', '=', '!', ':'] };
    if text[digits..].starts_with(markers) {
        text.insert(digits, '\\');
    }
    text
}
