//! Reads a lesson: a list of stories whose tables may ask a question, offer an action or set a goal.
//!
//! This is syntax only, and needs no protocol. Each run comes out as a script of its own whose lines keep their numbers,
//! so an error in it names a line of the lesson. `lab::claims` checks what its tables and answers claim.

use serde::Serialize;

use super::diagnostic::{Diagnostic, quoted};
use super::lexer::without_bom;
use super::syntax::{ScriptLine, lines_of};
use super::tables::is_table_line;
use crate::node::read_duration_ms;

/// The keywords that this module reads within a table, with their help texts.
pub(super) const PROMPT_LINES: [(&str, &str); 13] = [
    ("claim", "A condition that the table’s text claims"),
    ("animate", "Plays the time since the previous table in the picture"),
    ("question", "Stands in the table’s place until the reader answers"),
    ("right", "The right answer, and after “|” its conditions"),
    ("wrong", "A wrong answer, and after “|” its conditions"),
    ("why", "Why the answer above is wrong"),
    ("try", "The button that reveals the table"),
    ("goal", "The condition that the reader has to bring about"),
    ("allow", "The actions that the reader may take, and how often"),
    ("hint", "A hint for the goal"),
    ("solution", "An action of a solution"),
    ("count", "With “events”, every step counts towards the goal"),
    ("solved", "What a reader is told who has needed no more actions"),
];
/// The keywords that give a lesson its head and its parts. No script has them.
pub(super) const LESSON_LINES: [&str; 5] = ["lesson", "about", "summary", "story", "replay"];
/// Each run repeats the lesson's lines, if only as blank ones.
const RUNS_MAX: usize = 200;

/// A lesson. A plain story is a lesson of one part.
#[derive(Clone, Debug, Default, Serialize)]
#[cfg_attr(feature = "typescript", derive(ts_rs::TS))]
#[non_exhaustive]
pub struct Lesson {
    /// Empty if the text has no `lesson` line.
    pub title: String,
    /// What follows the last card. It may be empty.
    pub summary: String,
    /// The runs of each story: its own, and then its replays.
    pub parts: Vec<Vec<LessonRun>>,
}

/// One run of a lesson.
#[derive(Clone, Debug, Default, Serialize)]
#[cfg_attr(feature = "typescript", derive(ts_rs::TS))]
#[non_exhaustive]
pub struct LessonRun {
    /// Its script, with a blank line for each other line of the lesson before its end.
    pub script: String,
    /// One for each of its tables, up to a `without` line.
    pub prompts: Vec<Prompt>,
    /// For a replay, the `rules` line of its story, without the keyword.
    #[serde(skip)]
    pub story_rules: Option<String>,
}

/// What a table has for its reader, besides its card. A text that it lacks is empty.
#[derive(Clone, Debug, Default, Serialize)]
#[cfg_attr(feature = "typescript", derive(ts_rs::TS))]
#[serde(rename_all = "camelCase")]
#[non_exhaustive]
pub struct Prompt {
    /// With answers it precedes the card. With a goal it is the task.
    pub question: String,
    /// In the author's order.
    pub answers: Vec<Answer>,
    /// The label of the button that reveals the card.
    pub action: String,
    /// What the reader has to reach from this table on.
    pub goal: Option<Goal>,
    /// Whether the picture plays the time since the previous table.
    pub is_animated: bool,
    /// The conditions of its `claim` lines, after their line numbers.
    #[serde(skip)]
    pub claims: Vec<(u32, String)>,
}

/// An answer to a question.
#[derive(Clone, Debug, Default, Serialize)]
#[cfg_attr(feature = "typescript", derive(ts_rs::TS), ts(rename = "LessonAnswer"))]
#[serde(rename_all = "camelCase")]
#[non_exhaustive]
pub struct Answer {
    /// A reader's progress stores the answer by it.
    pub label: String,
    /// Exactly one answer of a question is.
    pub is_right: bool,
    /// Why it is wrong.
    pub why: String,
    /// What would be true at the table if it were right, separated by semicolons.
    #[serde(skip)]
    pub conditions: String,
    /// The number of its line.
    #[serde(skip)]
    pub line: u32,
}

/// A goal.
#[derive(Clone, Debug, Default, Serialize)]
#[cfg_attr(feature = "typescript", derive(ts_rs::TS), ts(rename = "LessonGoal"))]
#[serde(rename_all = "camelCase")]
#[non_exhaustive]
pub struct Goal {
    /// A condition, as in a search.
    pub condition: String,
    /// For how long it has to stay true.
    pub for_ms: f64,
    /// Verbs, each with how often it may be used. Without any, all actions are allowed.
    pub allowed: Vec<(String, u32)>,
    /// From the vaguest on.
    pub hints: Vec<String>,
    /// Script lines that reach it. Their number is its par.
    pub solution: Vec<String>,
    /// Whether every step counts, and not only the reader's actions.
    pub counts_events: bool,
    /// What a reader is told who has reached it at par.
    pub solved: String,
    /// The number of its line.
    #[serde(skip)]
    pub line: u32,
}

/// Whether a text has a line that only a lesson has.
pub fn is_lesson(text: &str) -> bool {
    let mut keywords = text.lines().filter_map(|line| without_bom(line).split_whitespace().next());
    keywords.any(|word| LESSON_LINES.contains(&word) || PROMPT_LINES.iter().any(|(own, _)| *own == word))
}

/// Splits a lesson into its runs, and reads the prompts of their tables.
///
/// # Errors
/// A question or a goal is incomplete, or a line is out of place.
pub fn read_lesson(text: &str) -> Result<Lesson, Diagnostic> {
    let lines = lines_of(text);
    let mut lesson = Lesson::default();
    let mut story: &[ScriptLine] = &[];
    let sections = lines.chunk_by(|_, next| !matches!(&*next.keyword, "story" | "replay"));
    for (count, section) in sections.enumerate() {
        let first = &section[0];
        for line in section {
            match &*line.keyword {
                "lesson" => append(&mut lesson.title, line)?,
                "summary" => append(&mut lesson.summary, line)?,
                _ => {}
            }
        }
        let is_head = |line: &ScriptLine| matches!(&*line.keyword, "" | "lesson" | "about" | "summary");
        if section.iter().all(is_head) {
            continue;
        }
        if count > RUNS_MAX {
            return Err(refuse(first, "A lesson has at most 200 stories and replays."));
        }
        let prompts = prompts_of(section)?;
        match (lesson.parts.last_mut(), prompts.first()) {
            (_, None) => return Err(refuse(first, "A lesson’s story needs a table, like: table The leader crashes")),
            (Some(runs), _) if first.keyword == "replay" => {
                if runs.last().is_some_and(|run| ends_with_goal(&run.prompts)) {
                    return Err(refuse(first, "A story ends with its goal. Begin another with a line “story”."));
                }
                runs.push(LessonRun { prompts, ..replay_of(story, section) });
            }
            (None, _) if first.keyword == "replay" => return Err(refuse(first, "“replay” needs a story above it.")),
            (_, Some(prompt)) if !prompt.answers.is_empty() || !prompt.action.is_empty() => {
                let message = "The first table of this story cannot have a question or a button: no table precedes it.";
                return Err(refuse(first, message));
            }
            _ => {
                story = section;
                let script = script_of(section, &[], "");
                lesson.parts.push(vec![LessonRun { script, prompts, story_rules: None }]);
            }
        }
    }
    match lesson.parts.is_empty() {
        true => Err(Diagnostic::plain("A lesson needs a story: a line “story”, and then a script with tables.")),
        false => Ok(lesson),
    }
}

/// The story's script without its tables and assertions. The replay's own settings replace the story's.
fn replay_of(story: &[ScriptLine], replay: &[ScriptLine]) -> LessonRun {
    let rules = story.iter().find(|line| line.keyword == "rules");
    let rules = rules.map_or_else(|| "default".to_owned(), |line| line.args.join(" "));
    let script = script_of(replay, story, &rules);
    LessonRun { script, prompts: Vec::new(), story_rules: Some(rules) }
}

/// The script of a story, or of a replay after the lines that it keeps of its story.
fn script_of(section: &[ScriptLine], story: &[ScriptLine], story_rules: &str) -> String {
    let is_kept = |line: &&ScriptLine| match &*line.keyword {
        "at" | "every" => true,
        "rules" | "expect" | "verdict" => false,
        keyword => !is_table_line(keyword) && section.iter().all(|own| own.keyword != keyword),
    };
    let (mut script, mut number) = (String::new(), 1);
    for line in story.iter().filter(is_kept).chain(section) {
        for _ in number..line.number {
            script.push('\n');
        }
        number = line.number;
        let (before, text) = match &*line.keyword {
            "story" if !line.args.is_empty() => ("title ".to_owned(), rest_of(line)),
            "replay" => (format!("rules {story_rules} "), rest_of(line)),
            keyword if LESSON_LINES.contains(&keyword) => continue,
            _ => (String::new(), &*line.text),
        };
        script += &before;
        script += text;
    }
    script + "\n"
}

fn prompts_of(section: &[ScriptLine]) -> Result<Vec<Prompt>, Diagnostic> {
    let end = section.iter().position(|line| line.keyword == "without").unwrap_or(section.len());
    let mut prompts: Vec<Prompt> = Vec::new();
    for table in section[..end].chunk_by(|_, next| next.keyword != "table").filter(|it| it[0].keyword == "table") {
        let mut prompt = Prompt::default();
        table.iter().try_for_each(|line| prompt.read_line(line))?;
        let is_asked = !prompt.question.is_empty() && prompt.goal.is_none();
        let rights = prompt.answers.iter().filter(|answer| answer.is_right).count();
        let problem = if ends_with_goal(&prompts) {
            "A story ends with its goal. Begin another with a line “story”."
        } else if prompt.goal.is_some() && (prompt.question.is_empty() || !prompt.answers.is_empty()) {
            "A goal needs a line “question” with its task, and has no answers."
        } else if (is_asked || !prompt.answers.is_empty()) && !(is_asked && rights == 1 && prompt.answers.len() > 1) {
            "A question needs a line “question”, one line “right” and at least one line “wrong”."
        } else if is_asked && !prompt.action.is_empty() {
            "A table has either a question or a line “try”."
        } else {
            prompts.push(prompt);
            continue;
        };
        return Err(refuse(&table[0], problem));
    }
    Ok(prompts)
}

fn ends_with_goal(prompts: &[Prompt]) -> bool {
    prompts.last().is_some_and(|last| last.goal.is_some())
}

impl Prompt {
    fn read_line(&mut self, line: &ScriptLine) -> Result<(), Diagnostic> {
        match &*line.keyword {
            "claim" => self.claims.push((line.number, line.args.join(" "))),
            "animate" => self.is_animated = true,
            "question" => append(&mut self.question, line)?,
            "try" => append(&mut self.action, line)?,
            "right" | "wrong" => {
                let (label, conditions) = rest_of(line).split_once('|').unwrap_or((rest_of(line), ""));
                let label = label.trim().to_owned();
                if label.is_empty() || self.answers.iter().any(|answer| answer.label == label) {
                    return Err(refuse(line, "Each answer needs words of its own."));
                }
                let (is_right, why) = (line.keyword == "right", String::new());
                self.answers.push(Answer {
                    label,
                    is_right,
                    why,
                    conditions: conditions.trim().to_owned(),
                    line: line.number,
                });
            }
            "why" => append(&mut self.answers.last_mut().ok_or_else(|| misplaced(line, "wrong"))?.why, line)?,
            "goal" if self.goal.is_some() => return Err(refuse(line, "This table already has a line “goal”.")),
            "goal" => self.goal = Some(Goal::new(line)?),
            "allow" | "hint" | "solution" | "count" | "solved" => {
                self.goal.as_mut().ok_or_else(|| misplaced(line, "goal"))?.read_line(line)?;
            }
            _ => {}
        }
        Ok(())
    }
}

impl Goal {
    /// Reads `goal role nobody is leader for 30s`.
    fn new(line: &ScriptLine) -> Result<Self, Diagnostic> {
        let (words, for_ms) = match &line.args[..] {
            [] => return Err(refuse(line, "A goal needs a condition, like: goal role nobody is leader for 30s")),
            [words @ .., word, time] if word == "for" => {
                (words, read_duration_ms(time).ok_or_else(|| refuse(line, "Expected a time after “for”, like 30s."))?)
            }
            words => (words, 0),
        };
        Ok(Self { condition: words.join(" "), for_ms: for_ms as f64, line: line.number, ..Self::default() })
    }

    fn read_line(&mut self, line: &ScriptLine) -> Result<(), Diagnostic> {
        match &*line.keyword {
            "allow" => {
                for pair in line.args.chunks(2) {
                    let times = pair.get(1).and_then(|times| times.parse().ok());
                    let times = times.ok_or_else(|| refuse(line, "Expected verbs and numbers, like: allow cut 2"))?;
                    self.allowed.push((pair[0].clone(), times));
                }
            }
            "hint" => self.hints.push(rest_of(line).to_owned()),
            "solution" => self.solution.push(line.args.join(" ")),
            "count" if line.args == ["events"] => self.counts_events = true,
            "count" => return Err(refuse(line, "Expected: count events")),
            _ => append(&mut self.solved, line)?,
        }
        Ok(())
    }
}

/// All that follows the keyword. As in a table's text, “#” starts no comment there.
fn rest_of(line: &ScriptLine) -> &str {
    line.text.split_once(&*line.keyword).map_or("", |(_, rest)| rest.trim())
}

/// Adds a line to a text that may span several.
fn append(text: &mut String, line: &ScriptLine) -> Result<(), Diagnostic> {
    if rest_of(line).is_empty() {
        return Err(refuse(line, &format!("Expected a text after {}.", quoted(&line.keyword))));
    }
    *text += if text.is_empty() { "" } else { " " };
    *text += rest_of(line);
    Ok(())
}

fn misplaced(line: &ScriptLine, needed: &str) -> Diagnostic {
    refuse(line, &format!("{} needs a line “{needed}” above it.", quoted(&line.keyword)))
}

fn refuse(line: &ScriptLine, message: &str) -> Diagnostic {
    Diagnostic::at_line(line.number, message)
}
