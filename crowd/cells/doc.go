// Package cells runs Games that have outgrown one log, as docs/sharding.md describes them: cells of pairs, which match halves, and
// cells of wearers, which count friends and give awards, with the real cores, the real runner of folds and logs in memory. All
// of it is in the tests.
//
// One thing happens after another, chosen by a seed: people meet, fall out, lose their pins and are erased; phones deliver late,
// again and in any order; a service folds until it has caught up, or is killed at one of its calls; a ferry, which carries
// friendships from the cells of pairs to a cell of wearers, takes its next step or is killed before it. Logs store what nobody
// hears of, hear of it late, and lose what they have acknowledged to nobody; cells are away for long, and move to another
// place while people meet.
//
// At the end all that the cells were told is told to one log. Each pair must be what it is there, and each wearer have what it
// gives; or, where friendships ended, what the same changes give in the order in which they came home.
package cells
